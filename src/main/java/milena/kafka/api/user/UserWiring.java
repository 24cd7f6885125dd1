package milena.kafka.api.user;

import java.util.List;
import milena.access.TokenPasswords;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.changes.AccessChanges;
import milena.kafka.api.permission.TokenPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;

/** Wires the APIs for ACLs, SCRAM users, quotas and delegation tokens. */
public final class UserWiring {

  private UserWiring() {}

  public static List<Api<?>> apis(ApiParts parts) {
    ImageSource images = parts.images();
    ControllerClient controller = parts.controller();
    BrokerConfig.Tokens settings = parts.config().tokens();
    DelegationTokens tokens =
        new DelegationTokens(
            settings,
            settings.secret().flatMap(TokenPasswords::of),
            images,
            parts.waits(),
            controller,
            parts.blocking());
    AclHandlers acls = new AclHandlers(parts.authorizer());
    return List.of(
        Api.onCluster(ApiSpec.DESCRIBE_ACLS, acls::describe, AclOperation.DESCRIBE),
        Api.onCluster(ApiSpec.CREATE_ACLS, acls::create, AclOperation.ALTER)
            .logged(AccessChanges::rulesAdded),
        Api.onCluster(ApiSpec.DELETE_ACLS, acls::delete, AclOperation.ALTER)
            .logged(AccessChanges::rulesDeleted),
        Api.onCluster(
            ApiSpec.DESCRIBE_USER_SCRAM_CREDENTIALS,
            new DescribeUserScramCredentialsHandler(images),
            AclOperation.DESCRIBE),
        Api.onCluster(
                ApiSpec.ALTER_USER_SCRAM_CREDENTIALS,
                new AlterUserScramCredentialsHandler(images, controller),
                AclOperation.ALTER)
            .logged(AccessChanges::usersChanged),
        Api.onCluster(
            ApiSpec.DESCRIBE_CLIENT_QUOTAS,
            new DescribeClientQuotasHandler(images),
            AclOperation.DESCRIBE_CONFIGS),
        Api.onCluster(
                ApiSpec.ALTER_CLIENT_QUOTAS,
                new AlterClientQuotasHandler(controller),
                AclOperation.ALTER_CONFIGS)
            .logged(AccessChanges::quotasChanged),
        Api.of(ApiSpec.CREATE_DELEGATION_TOKEN, tokens::create, TokenPermissions::create)
            .logged(AccessChanges::tokenCreated),
        Api.of(ApiSpec.DESCRIBE_DELEGATION_TOKEN, tokens::describe, TokenPermissions::describe),
        // A token itself says who may renew it or let it expire.
        Api.forAll(ApiSpec.RENEW_DELEGATION_TOKEN, tokens::renew)
            .logged(AccessChanges::tokenRenewed),
        Api.forAll(ApiSpec.EXPIRE_DELEGATION_TOKEN, tokens::expire)
            .logged(AccessChanges::tokenExpired));
  }
}
