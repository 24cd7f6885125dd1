package milena.kafka.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;

/**
 * Holds requests until their handlers exist.
 *
 * @param open completed, on any thread, with the handlers
 */
record WaitingHandler(CompletionStage<ApiRegistry> open) implements ApiHandler<ApiMessage> {

  @Override
  public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    open.thenAcceptAsync(
        apis -> {
          if (!response.isDone()) {
            forward(apis.find(context.api()), context, request, response);
          }
        },
        context.connection().eventLoop());
    return response;
  }

  private static void forward(
      ApiHandler<ApiMessage> handler,
      RequestContext context,
      ApiMessage request,
      CompletableFuture<ApiMessage> response) {
    CompletableFuture<? extends ApiMessage> result;
    try {
      result = handler.handle(context, request).toCompletableFuture();
    } catch (RuntimeException e) {
      response.completeExceptionally(e);
      return;
    }
    response.whenComplete(
        (message, failure) -> {
          if (response.isCancelled()) {
            result.cancel(false);
          }
        });
    result.whenComplete(
        (message, failure) -> {
          if (failure != null) {
            response.completeExceptionally(failure);
          } else if (!response.complete(message) && message instanceof AutoCloseable closeable) {
            Utils.closeQuietly(closeable, "a response to a disconnected client");
          }
        });
  }
}
