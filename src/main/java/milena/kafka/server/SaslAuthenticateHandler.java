package milena.kafka.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** SaslAuthenticate of a client that renews its session, see {@link SaslHandshakeHandler}. */
public final class SaslAuthenticateHandler implements ApiHandler<SaslAuthenticateRequestData> {
  @Override
  public CompletionStage<ApiMessage> handle(
      RequestContext context, SaslAuthenticateRequestData request) {
    SaslRenewal renewal = ClientIdentity.renewal(context.connection());
    CompletionStage<ApiMessage> response =
        renewal == null ? null : renewal.authenticate(request.authBytes());
    return response != null
        ? response
        : CompletableFuture.completedFuture(
            new SaslAuthenticateResponseData()
                .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
                .setErrorMessage("This connection is not logging in"));
  }
}
