package milena.it.protocol;

import static org.junit.Assert.assertEquals;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * These {@link WireExamples} cover ACLs, users, quotas and delegation tokens. The broker has no
 * authorizer and no logins, so it has neither rules nor tokens; {@link AccessIT} and {@link
 * TokensIT} are about them.
 */
final class WireSecurityExamples {
  private static final byte SCRAM_SHA_256 = 1;

  private final Map<ApiKeys, WireExamples.Example> examples = new EnumMap<>(ApiKeys.class);

  WireSecurityExamples() {
    acls();
    users();
    quotas();
    tokens();
  }

  Map<ApiKeys, WireExamples.Example> all() {
    return examples;
  }

  private void acls() {
    byte any = 1;
    examples.put(
        ApiKeys.DESCRIBE_ACLS,
        (client, version) -> {
          var request =
              new DescribeAclsRequestData()
                  .setResourceTypeFilter(any)
                  .setPatternTypeFilter(any)
                  .setOperation(any)
                  .setPermissionType(any);
          var response = client.call(DescribeAclsResponseData.class, request, version);
          assertEquals(Errors.SECURITY_DISABLED.code(), response.errorCode());
          return new DescribeAclsResponseData();
        });
    examples.put(
        ApiKeys.CREATE_ACLS,
        (client, version) -> {
          byte topic = 2;
          byte read = 3;
          byte allow = 3;
          var rule =
              new CreateAclsRequestData.AclCreation()
                  .setResourceType(topic)
                  .setResourceName("t")
                  .setPrincipal("User:a")
                  .setHost("*")
                  .setOperation(read)
                  .setPermissionType(allow);
          var request = new CreateAclsRequestData().setCreations(List.of(rule));
          var response = client.call(CreateAclsResponseData.class, request, version);
          assertEquals(Errors.SECURITY_DISABLED.code(), response.results().get(0).errorCode());
          return new CreateAclsResponseData();
        });
    examples.put(
        ApiKeys.DELETE_ACLS,
        (client, version) -> {
          var filter =
              new DeleteAclsRequestData.DeleteAclsFilter()
                  .setResourceTypeFilter(any)
                  .setPatternTypeFilter(any)
                  .setOperation(any)
                  .setPermissionType(any);
          var request = new DeleteAclsRequestData().setFilters(List.of(filter));
          var response = client.call(DeleteAclsResponseData.class, request, version);
          assertEquals(
              Errors.SECURITY_DISABLED.code(), response.filterResults().get(0).errorCode());
          return new DeleteAclsResponseData();
        });
  }

  private void users() {
    examples.put(
        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
        (client, version) -> {
          var user =
              new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                  .setName("wire")
                  .setMechanism(SCRAM_SHA_256)
                  .setIterations(4096)
                  .setSalt(new byte[] {1})
                  .setSaltedPassword(new byte[] {2});
          var request = new AlterUserScramCredentialsRequestData().setUpsertions(List.of(user));
          return client.call(AlterUserScramCredentialsResponseData.class, request, version);
        });
    examples.put(
        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
        (client, version) ->
            client.call(
                DescribeUserScramCredentialsResponseData.class,
                new DescribeUserScramCredentialsRequestData(),
                version));
  }

  private void quotas() {
    examples.put(
        ApiKeys.ALTER_CLIENT_QUOTAS,
        (client, version) -> {
          var limit =
              new AlterClientQuotasRequestData.OpData()
                  .setKey("producer_byte_rate")
                  .setValue(1_000_000);
          var entry =
              new AlterClientQuotasRequestData.EntryData()
                  .setEntity(
                      List.of(
                          new AlterClientQuotasRequestData.EntityData()
                              .setEntityType("user")
                              .setEntityName("wire")))
                  .setOps(List.of(limit));
          var request = new AlterClientQuotasRequestData().setEntries(List.of(entry));
          return client.call(AlterClientQuotasResponseData.class, request, version);
        });
    examples.put(
        ApiKeys.DESCRIBE_CLIENT_QUOTAS,
        (client, version) ->
            client.call(
                DescribeClientQuotasResponseData.class,
                new DescribeClientQuotasRequestData(),
                version));
  }

  private void tokens() {
    short rejection = Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code();
    examples.put(
        ApiKeys.CREATE_DELEGATION_TOKEN,
        (client, version) -> {
          var request = new CreateDelegationTokenRequestData();
          var response = client.call(CreateDelegationTokenResponseData.class, request, version);
          assertEquals(rejection, response.errorCode());
          return new CreateDelegationTokenResponseData();
        });
    examples.put(
        ApiKeys.RENEW_DELEGATION_TOKEN,
        (client, version) -> {
          var request = new RenewDelegationTokenRequestData();
          var response = client.call(RenewDelegationTokenResponseData.class, request, version);
          assertEquals(rejection, response.errorCode());
          return new RenewDelegationTokenResponseData();
        });
    examples.put(
        ApiKeys.EXPIRE_DELEGATION_TOKEN,
        (client, version) -> {
          var request = new ExpireDelegationTokenRequestData();
          var response = client.call(ExpireDelegationTokenResponseData.class, request, version);
          assertEquals(rejection, response.errorCode());
          return new ExpireDelegationTokenResponseData();
        });
    examples.put(
        ApiKeys.DESCRIBE_DELEGATION_TOKEN,
        (client, version) -> {
          var request = new DescribeDelegationTokenRequestData();
          var response = client.call(DescribeDelegationTokenResponseData.class, request, version);
          assertEquals(rejection, response.errorCode());
          return new DescribeDelegationTokenResponseData();
        });
  }
}
