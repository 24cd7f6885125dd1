package milena.kafka.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles SaslHandshake and SaslAuthenticate for re-authentication. {@link LoginHandler} handles
 * the first authentication.
 */
public final class SaslRenewalHandler implements ApiHandler<ApiMessage> {
  @Override
  public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
    SaslRenewal renewal =
        context.connection() instanceof ClientIdentity client ? client.renewal() : null;
    short illegal = Errors.ILLEGAL_SASL_STATE.code();
    if (request instanceof SaslHandshakeRequestData handshake) {
      return renewal != null && renewal.mayBegin(context.apiVersion())
          ? renewal.handshake(handshake, context.apiVersion())
          : CompletableFuture.completedFuture(
              new SaslHandshakeResponseData().setErrorCode(illegal));
    }
    return renewal != null && renewal.isUnderWay()
        ? renewal.authenticate(((SaslAuthenticateRequestData) request).authBytes())
        : CompletableFuture.completedFuture(
            new SaslAuthenticateResponseData()
                .setErrorCode(illegal)
                .setErrorMessage("This connection is not authenticating"));
  }
}
