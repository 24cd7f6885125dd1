package milena.kafka.api.user;

import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;

/** ExpireDelegationToken: ends a token at once, or after a period. */
record ExpireDelegationTokenHandler(DelegationTokens tokens)
    implements ApiHandler<ExpireDelegationTokenRequestData> {
  @Override
  public CompletionStage<ExpireDelegationTokenResponseData> handle(
      RequestContext context, ExpireDelegationTokenRequestData request) {
    return tokens
        .end(context, request.hmac(), request.expiryTimePeriodMs())
        .thenApply(
            expiryMs -> new ExpireDelegationTokenResponseData().setExpiryTimestampMs(expiryMs));
  }
}
