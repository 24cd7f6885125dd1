package milena.kafka.api.user;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.access.TokenPasswords;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.kafka.api.changes.AccessChanges;
import milena.kafka.api.permission.TokenPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.Authorizer;

/** Wires the APIs for ACLs, SCRAM users, quotas and delegation tokens. */
public final class UserWiring {

  private UserWiring() {}

  public static List<Api<?>> apis(ApiParts parts) {
    ImageSource images = parts.images();
    ControllerClient controller = parts.controller();
    BrokerConfig.Tokens settings = parts.config().tokens();
    DelegationTokens tokens =
        new DelegationTokens(
            settings.secret().flatMap(TokenPasswords::of),
            images,
            parts.waits(),
            controller,
            parts.blocking());
    TokenExpiryHandlers expiry = new TokenExpiryHandlers(tokens, settings);
    return List.of(
        Api.onCluster(
            ApiSpec.DESCRIBE_ACLS, ofRules(parts, DescribeAclsHandler::new), AclOperation.DESCRIBE),
        Api.onCluster(
                ApiSpec.CREATE_ACLS, ofRules(parts, CreateAclsHandler::new), AclOperation.ALTER)
            .logged(AccessChanges::rulesAdded),
        Api.onCluster(
                ApiSpec.DELETE_ACLS, ofRules(parts, DeleteAclsHandler::new), AclOperation.ALTER)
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
        Api.of(
                ApiSpec.CREATE_DELEGATION_TOKEN,
                new CreateDelegationTokenHandler(tokens, settings),
                TokenPermissions::create)
            .logged(AccessChanges::tokenCreated),
        Api.of(
            ApiSpec.DESCRIBE_DELEGATION_TOKEN,
            new DescribeDelegationTokenHandler(tokens),
            TokenPermissions::describe),
        // A token itself says who may renew it or let it expire.
        Api.forAll(ApiSpec.RENEW_DELEGATION_TOKEN, expiry::renew)
            .logged(AccessChanges::tokenRenewed),
        Api.forAll(ApiSpec.EXPIRE_DELEGATION_TOKEN, expiry::expire)
            .logged(AccessChanges::tokenExpired));
  }

  /** A handler for ACLs, or a refusal on a node without an authorizer. */
  private static <Q extends ApiMessage> ApiHandler<Q> ofRules(
      ApiParts parts, Function<Authorizer, ApiHandler<Q>> handler) {
    return parts.authorizer().map(handler).orElse(UserWiring::disabled);
  }

  private static CompletionStage<ApiMessage> disabled(RequestContext context, ApiMessage request) {
    return CompletableFuture.failedFuture(
        new SecurityDisabledException("No authorizer is configured (authorizer.class.name)."));
  }
}
