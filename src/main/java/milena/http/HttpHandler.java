package milena.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles the requests below the path for which it is registered. */
@FunctionalInterface
public interface HttpHandler {
  /**
   * Handles a request. Runs on an event loop and must not block. If the result fails, the client
   * gets the status 500.
   */
  CompletionStage<HttpReply> respond(HttpRequest request);

  /** Responds to every request with this line of plain text. */
  static HttpHandler text(int status, String line) {
    return request -> CompletableFuture.completedFuture(HttpReply.text(status, line));
  }
}
