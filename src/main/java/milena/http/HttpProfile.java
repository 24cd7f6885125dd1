package milena.http;

import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Holds what differs between the HTTP ports of a node.
 *
 * @param headerBytesMax the size of a request's headers; larger ones get the status 431
 * @param errors builds the responses to requests that reach no handler, from status and message
 * @param isServing while it is false, new connections are closed
 */
public record HttpProfile(
    String threadName,
    int threads,
    int connectionsMax,
    int headerBytesMax,
    BiFunction<Integer, String, HttpReply> errors,
    BooleanSupplier isServing) {
  /**
   * The port for health checks, metrics and the console. An authenticating proxy forwards a large
   * token several times: in a header, and in its cookies.
   */
  public static final HttpProfile MONITORING =
      new HttpProfile("milena-http", 1, 256, 64 << 10, HttpReply::text, () -> true);
}
