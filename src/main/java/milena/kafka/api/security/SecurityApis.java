package milena.kafka.api.security;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.access.TokenPasswords;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * The handlers for access rules, SCRAM users, quotas and delegation tokens, and their shared
 * dependencies.
 *
 * @param authorizer empty if everybody may do everything
 */
public record SecurityApis(
    ImageSource images,
    ControllerClient controller,
    Optional<Authorizer> authorizer,
    BrokerConfig.Tokens tokens,
    Executor blocking) {

  public List<ApiHandler<?>> handlers() {
    List<ApiHandler<?>> handlers = new ArrayList<>();
    handlers.add(new DescribeUserScramCredentialsHandler(images));
    handlers.add(new AlterUserScramCredentialsHandler(images, controller));
    handlers.add(new DescribeClientQuotasHandler(images));
    handlers.add(new AlterClientQuotasHandler(controller));
    if (authorizer.isPresent()) {
      handlers.add(new DescribeAclsHandler(authorizer.get()));
      handlers.add(new CreateAclsHandler(authorizer.get()));
      handlers.add(new DeleteAclsHandler(authorizer.get()));
    } else {
      handlers.add(new Disabled(ApiKeys.DESCRIBE_ACLS));
      handlers.add(new Disabled(ApiKeys.CREATE_ACLS));
      handlers.add(new Disabled(ApiKeys.DELETE_ACLS));
    }
    DelegationTokens delegation =
        new DelegationTokens(
            tokens.secret().flatMap(TokenPasswords::of),
            images,
            new ImageWaits(images),
            controller,
            blocking);
    handlers.add(new CreateDelegationTokenHandler(delegation, tokens));
    handlers.add(new RenewDelegationTokenHandler(delegation, tokens));
    handlers.add(new ExpireDelegationTokenHandler(delegation));
    handlers.add(new DescribeDelegationTokenHandler(delegation));
    return handlers;
  }

  /** The APIs for access rules on a node without an authorizer. */
  private record Disabled(ApiKeys api) implements ApiHandler<ApiMessage> {
    @Override
    public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
      return CompletableFuture.failedFuture(
          new SecurityDisabledException("No authorizer is configured (authorizer.class.name)."));
    }
  }
}
