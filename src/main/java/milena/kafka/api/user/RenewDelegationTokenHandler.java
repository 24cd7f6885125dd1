package milena.kafka.api.user;

import java.util.concurrent.CompletionStage;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;

/** RenewDelegationToken: lets a token live on, but not beyond its longest time. */
record RenewDelegationTokenHandler(DelegationTokens tokens, BrokerConfig.Tokens config)
    implements ApiHandler<RenewDelegationTokenRequestData> {
  @Override
  public CompletionStage<RenewDelegationTokenResponseData> handle(
      RequestContext context, RenewDelegationTokenRequestData request) {
    long periodMs =
        request.renewPeriodMs() > 0
            ? Math.min(config.renewalMs(), request.renewPeriodMs())
            : config.renewalMs();
    return tokens
        .end(context, request.hmac(), periodMs)
        .thenApply(
            expiryMs -> new RenewDelegationTokenResponseData().setExpiryTimestampMs(expiryMs));
  }
}
