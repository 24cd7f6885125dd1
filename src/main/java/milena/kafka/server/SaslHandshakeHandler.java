package milena.kafka.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * SaslHandshake of a client that is known already: begins the renewal of its session. First logins
 * never come here, see {@link LoginHandler}.
 */
public final class SaslHandshakeHandler implements ApiHandler<SaslHandshakeRequestData> {
  @Override
  public CompletionStage<ApiMessage> handle(
      RequestContext context, SaslHandshakeRequestData request) {
    SaslRenewal renewal = ClientIdentity.renewal(context.connection());
    CompletionStage<ApiMessage> response =
        renewal == null ? null : renewal.handshake(request, context.apiVersion());
    return response != null
        ? response
        : CompletableFuture.completedFuture(
            new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
  }
}
