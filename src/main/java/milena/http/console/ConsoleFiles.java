package milena.http.console;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;
import milena.http.HttpReply;
import milena.http.HttpRequest;

/**
 * Serves the console's static files, with a content security policy that forbids all other sources.
 */
final class ConsoleFiles {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private static final Pattern NAME = Pattern.compile("/[a-z]+\\.(html|css|js|svg)");

  private ConsoleFiles() {}

  static HttpReply respond(HttpRequest request) {
    if (!request.method().equals("GET")) {
      return HttpReply.text(405, "Files can only be read.");
    }
    String path = request.path().equals("/") ? "/index.html" : request.path();
    if (NAME.matcher(path).matches()) {
      try (InputStream file = Console.class.getResourceAsStream("/milena/console" + path)) {
        if (file != null) {
          String type = TYPES.get(path.substring(path.indexOf('.') + 1));
          return HttpReply.of(200, type, Unpooled.wrappedBuffer(file.readAllBytes()))
              .with("Content-Security-Policy", POLICY)
              .with("Referrer-Policy", "no-referrer")
              .with("Cache-Control", "no-cache");
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return HttpReply.text(404, "There is nothing at " + request.path() + ".");
  }
}
