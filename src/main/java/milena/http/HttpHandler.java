package milena.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Handles the requests below the path for which it is registered. */
@FunctionalInterface
public interface HttpHandler {
  /**
   * Handles a request. Runs on an event loop and must not block. If the result fails, the client
   * gets the status 500.
   */
  CompletionStage<HttpReply> respond(HttpRequest request);

  /** The whole paths among which this handler chooses, with variables such as {@code {id}}. */
  default Stream<String> paths() {
    return Stream.empty();
  }

  /** Responds to every request with this line of plain text. */
  static HttpHandler text(int status, String line) {
    return request -> CompletableFuture.completedFuture(HttpReply.text(status, line));
  }
}
