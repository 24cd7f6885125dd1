package milena.kafka.api.user;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.access.TokenPasswords;
import milena.broker.controller.SecurityCommands.CreateToken;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.TokenPermissions;
import milena.metadata.DelegationToken;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Handles CreateDelegationToken. Only this API and DescribeDelegationToken return a token's HMAC.
 */
record CreateDelegationTokenHandler(DelegationTokens tokens, BrokerConfig.Tokens config)
    implements ApiHandler<CreateDelegationTokenRequestData> {
  @Override
  public CompletionStage<CreateDelegationTokenResponseData> handle(
      RequestContext context, CreateDelegationTokenRequestData request) {
    TokenPasswords passwords = tokens.require(context);
    KafkaPrincipal owner = requireUser(TokenPermissions.owner(context, request));
    List<String> renewers = new ArrayList<>();
    for (CreatableRenewers renewer : request.renewers()) {
      renewers.add(
          requireUser(new KafkaPrincipal(renewer.principalType(), renewer.principalName()))
              .toString());
    }
    long nowMs = System.currentTimeMillis();
    long lifetimeMs =
        request.maxLifetimeMs() > 0
            ? Math.min(config.maxLifetimeMs(), request.maxLifetimeMs())
            : config.maxLifetimeMs();
    long maxMs = DelegationTokens.later(nowMs, lifetimeMs);
    DelegationToken token =
        new DelegationToken(
            Uuid.randomUuid().toString(),
            owner.toString(),
            context.principal().toString(),
            renewers,
            nowMs,
            Math.min(maxMs, DelegationTokens.later(nowMs, config.renewalMs())),
            maxMs);
    return tokens
        .change(token.id(), token::equals, replyTo -> new CreateToken(token, replyTo))
        .thenApply(
            done ->
                CreateDelegationTokenResponse.prepareResponse(
                        context.apiVersion(),
                        0,
                        Errors.NONE,
                        owner,
                        context.principal(),
                        token.issuedMs(),
                        token.expiryMs(),
                        token.maxMs(),
                        token.id(),
                        ByteBuffer.wrap(passwords.of(token.id())))
                    .data());
  }

  /** Logins with a token always name a user. */
  private static KafkaPrincipal requireUser(KafkaPrincipal principal) {
    if (!KafkaPrincipal.USER_TYPE.equals(principal.getPrincipalType())) {
      throw Errors.INVALID_PRINCIPAL_TYPE.exception();
    }
    return principal;
  }
}
