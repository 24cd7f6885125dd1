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
    CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    open.thenAcceptAsync(
        apis -> {
          if (!answer.isDone()) {
            forward(apis.find(context.api()), context, request, answer);
          }
        },
        context.connection().eventLoop());
    return answer;
  }

  private static void forward(
      ApiHandler<ApiMessage> handler,
      RequestContext context,
      ApiMessage request,
      CompletableFuture<ApiMessage> answer) {
    CompletableFuture<? extends ApiMessage> result;
    try {
      result = handler.handle(context, request).toCompletableFuture();
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
      return;
    }
    answer.whenComplete(
        (message, failure) -> {
          if (answer.isCancelled()) {
            result.cancel(false);
          }
        });
    result.whenComplete(
        (message, failure) -> {
          if (failure != null) {
            answer.completeExceptionally(failure);
          } else if (!answer.complete(message) && message instanceof AutoCloseable closeable) {
            Utils.closeQuietly(closeable, "a response to a disconnected client");
          }
        });
  }
}
