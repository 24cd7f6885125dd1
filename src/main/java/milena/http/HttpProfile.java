package milena.http;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Holds what differs between the HTTP ports of a node.
 *
 * @param errors builds the responses to requests that reach no handler, from status and message
 * @param prepare runs for each new connection, and may add TLS to it. The server reads from the
 *     connection when the stage completes, and closes the connection if the stage fails.
 */
public record HttpProfile(
    String threadName,
    int threads,
    int connectionsMax,
    BiFunction<Integer, String, HttpReply> errors,
    Function<Channel, CompletionStage<?>> prepare) {
  /** The port for health checks, metrics and the console. */
  public static final HttpProfile MONITORING =
      new HttpProfile(
          "milena-http",
          1,
          256,
          HttpReply::text,
          channel -> CompletableFuture.completedFuture(null));
}
