package milena.kafka.api.changes;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.PatternType;

/** Describes changes to ACLs, users, quotas and tokens for the change log, without any secrets. */
public final class AccessChanges {
  private AccessChanges() {}

  public static void rulesAdded(
      CreateAclsRequestData request, CreateAclsResponseData response, Changes to) {
    for (int i = 0; i < response.results().size(); i++) {
      short error = response.results().get(i).errorCode();
      if (Changes.mayHaveHappened(error)) {
        to.add(
            error,
            "added the ACL: %s",
            rule(CreateAclsRequest.aclBinding(request.creations().get(i))));
      }
    }
  }

  public static void rulesDeleted(
      DeleteAclsRequestData request, DeleteAclsResponseData response, Changes to) {
    for (var filter : response.filterResults()) {
      if (filter.errorCode() != 0) {
        to.add(filter.errorCode(), "deleted rules");
      }
      for (var each : filter.matchingAcls()) {
        to.add(each.errorCode(), "deleted the ACL: %s", rule(DeleteAclsResponse.aclBinding(each)));
      }
    }
  }

  private static String rule(AclBinding rule) {
    return "%s %s from %s to %s the %s %s%s"
        .formatted(
            Changes.word(rule.entry().permissionType()),
            Changes.cut(rule.entry().principal()),
            rule.entry().host().equals("*") ? "any host" : Changes.cut(rule.entry().host()),
            rule.entry().operation() == AclOperation.ALL
                ? "do anything with"
                : Changes.word(rule.entry().operation()),
            Changes.word(rule.pattern().resourceType()),
            rule.pattern().patternType() == PatternType.PREFIXED ? "prefix " : "",
            Changes.cut(rule.pattern().name()));
  }

  public static void usersChanged(
      AlterUserScramCredentialsRequestData request,
      AlterUserScramCredentialsResponseData response,
      Changes to) {
    Set<String> deleted =
        request.deletions().stream().map(each -> each.name()).collect(Collectors.toSet());
    for (var result : response.results()) {
      to.add(
          result.errorCode(),
          "%s the password of the user %s",
          deleted.contains(result.user()) ? "deleted" : "set",
          Changes.cut(result.user()));
    }
  }

  public static void quotasChanged(
      AlterClientQuotasRequestData request, AlterClientQuotasResponseData response, Changes to) {
    Map<String, Short> errors = new HashMap<>();
    for (var result : response.entries()) {
      errors.put(
          Changes.list(
              result.entity().stream()
                  .map(each -> entity(each.entityType(), each.entityName()))
                  .sorted()),
          result.errorCode());
    }
    for (var entry : request.entries()) {
      String name =
          Changes.list(
              entry.entity().stream()
                  .map(each -> entity(each.entityType(), each.entityName()))
                  .sorted());
      if (errors.containsKey(name) && !request.validateOnly()) {
        to.add(
            errors.get(name),
            "changed the quotas of %s: %s",
            name,
            Changes.list(
                entry.ops().stream()
                    .map(
                        each ->
                            each.key()
                                + (each.remove() ? " removed" : "=" + number(each.value())))));
      }
    }
  }

  private static String entity(String type, String name) {
    return name == null ? "the default " + type : "the " + type + " " + name;
  }

  private static String number(double value) {
    return value == (long) value ? Long.toString((long) value) : Double.toString(value);
  }

  public static void tokenCreated(
      CreateDelegationTokenRequestData request,
      CreateDelegationTokenResponseData response,
      Changes to) {
    to.add(
        response.errorCode(),
        "created the delegation token %s for %s:%s",
        response.tokenId(),
        response.principalType(),
        Changes.cut(response.principalName()));
  }

  public static void tokenRenewed(
      RenewDelegationTokenRequestData request,
      RenewDelegationTokenResponseData response,
      Changes to) {
    to.add(
        response.errorCode(),
        "renewed a delegation token until %s",
        Instant.ofEpochMilli(response.expiryTimestampMs()));
  }

  public static void tokenExpired(
      ExpireDelegationTokenRequestData request,
      ExpireDelegationTokenResponseData response,
      Changes to) {
    to.add(
        response.errorCode(),
        "let a delegation token expire at %s",
        Instant.ofEpochMilli(response.expiryTimestampMs()));
  }
}
