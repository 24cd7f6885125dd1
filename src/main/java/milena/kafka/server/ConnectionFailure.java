package milena.kafka.server;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a connection has failed. Only the server's own faults are errors. */
final class ConnectionFailure {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

  private ConnectionFailure() {}

  static void log(ServerContext server, String connection, Throwable cause) {
    // Netty wraps the failure to decrypt a client's bytes.
    Throwable reason = cause instanceof DecoderException ? cause.getCause() : cause;
    if (reason instanceof IOException) {
      LOG.debug("Connection {} broke: {}", connection, reason.toString());
    } else if (reason instanceof RejectedExecutionException) {
      server.clientLog().info("Closed the connection {}: {}", connection, reason.getMessage());
    } else if (reason instanceof OutOfMemoryError) {
      server
          .clientLog()
          .info("Closed the connection {}: out of memory: {}", connection, reason.getMessage());
    } else {
      server
          .clientLog()
          .error("Closing the connection {} after an internal error", connection, cause);
    }
  }
}
