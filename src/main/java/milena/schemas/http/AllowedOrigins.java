package milena.schemas.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.http.HttpHandler;
import milena.http.HttpReply;
import milena.http.HttpRequest;

/**
 * Rejects requests that a browser sends for a web page, unless the page's origin is listed. Any
 * site could otherwise reach the registry through its visitors. Listed origins get the CORS
 * headers.
 *
 * @param setting the name of the list, for error messages
 */
public record AllowedOrigins(String setting, List<String> origins, HttpHandler handler)
    implements HttpHandler {
  @Override
  public CompletionStage<HttpReply> respond(HttpRequest request) {
    String origin = request.headers().get(HttpHeaderNames.ORIGIN);
    if (origin == null) {
      return handler.respond(request);
    }
    if (origins.stream().noneMatch(origin::equalsIgnoreCase)) {
      return CompletableFuture.completedFuture(
          RegistryResponses.error(403, "This origin is not listed in " + setting + "."));
    }
    CompletionStage<HttpReply> response =
        request.method().equals("OPTIONS") ? preflight() : handler.respond(request);
    return response.thenApply(
        each -> each.with("Access-Control-Allow-Origin", origin).with("Vary", "Origin"));
  }

  @Override
  public Stream<String> paths() {
    return handler.paths();
  }

  private static CompletionStage<HttpReply> preflight() {
    return CompletableFuture.completedFuture(
        RegistryResponses.text("{}")
            .with("Access-Control-Allow-Methods", "GET, POST, PUT, DELETE")
            .with("Access-Control-Allow-Headers", "Authorization, *"));
  }
}
