package milena.kafka.api.user;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.access.TokenPasswords;
import milena.broker.controller.SecurityCommands.EndToken;
import milena.common.config.BrokerConfig;
import milena.kafka.api.RequestContext;
import milena.metadata.DelegationToken;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles RenewDelegationToken and ExpireDelegationToken, which change a token's expiry time. */
record TokenExpiryHandlers(DelegationTokens tokens, BrokerConfig.Tokens config) {
  /** Lets a token live on, but not beyond its longest time. */
  CompletionStage<RenewDelegationTokenResponseData> renew(
      RequestContext context, RenewDelegationTokenRequestData request) {
    long periodMs =
        request.renewPeriodMs() > 0
            ? Math.min(config.renewalMs(), request.renewPeriodMs())
            : config.renewalMs();
    return end(context, request.hmac(), periodMs)
        .thenApply(new RenewDelegationTokenResponseData()::setExpiryTimestampMs);
  }

  /** Expires a token immediately or after a period. */
  CompletionStage<ExpireDelegationTokenResponseData> expire(
      RequestContext context, ExpireDelegationTokenRequestData request) {
    return end(context, request.hmac(), request.expiryTimePeriodMs())
        .thenApply(new ExpireDelegationTokenResponseData()::setExpiryTimestampMs);
  }

  /**
   * Changes when a token ends.
   *
   * @param periodMs from now; negative to remove the token
   * @return the time at which it ends
   */
  private CompletionStage<Long> end(RequestContext context, byte[] password, long periodMs) {
    TokenPasswords derived = tokens.require(context);
    return CompletableFuture.supplyAsync(
            () -> derived.find(tokens.all().keySet(), password), tokens.blocking())
        .thenCompose(id -> end(context, id.map(tokens.all()::get).orElse(null), periodMs));
  }

  private CompletionStage<Long> end(RequestContext context, DelegationToken token, long periodMs) {
    long nowMs = System.currentTimeMillis();
    if (token == null) {
      throw Errors.DELEGATION_TOKEN_NOT_FOUND.exception();
    } else if (!token.isManagedBy(context.principal().toString())) {
      throw Errors.DELEGATION_TOKEN_OWNER_MISMATCH.exception();
    } else if (periodMs < 0) {
      return tokens
          .change(token.id(), now -> now == null, replyTo -> new EndToken(token.id(), 0, replyTo))
          .thenApply(done -> nowMs);
    } else if (token.isExpired(nowMs)) {
      throw Errors.DELEGATION_TOKEN_EXPIRED.exception();
    }
    long expiryMs = Math.min(token.maxMs(), DelegationTokens.later(nowMs, periodMs));
    return tokens
        .change(
            token.id(),
            now -> now == null || now.expiryMs() == expiryMs,
            replyTo -> new EndToken(token.id(), expiryMs, replyTo))
        .thenApply(done -> expiryMs);
  }
}
