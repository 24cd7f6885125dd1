package milena.common;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/**
 * Explains why a port can't be bound, and what to do. The causes share one exception type, and its
 * message is in the system's language, so this class finds the cause by binding again.
 */
public final class PortErrors {
  private static final int FIRST_UNPRIVILEGED_PORT = 1024;

  private PortErrors() {}

  /** The reason, to be put after a colon; without a full stop. */
  public static String reason(InetSocketAddress address, Throwable failure) {
    if (address.isUnresolved()) {
      return "unknown host";
    }
    if (!isRejected(address)) {
      return String.valueOf(failure.getMessage());
    }
    if (isRejected(new InetSocketAddress(address.getAddress(), 0))) {
      return "this machine has no such address";
    }
    return address.getPort() < FIRST_UNPRIVILEGED_PORT
        ? "the user %s may not use this port, or another process uses it (%s)"
            .formatted(System.getProperty("user.name"), failure.getMessage())
        : "another process uses this port. Stop it, or choose another port";
  }

  private static boolean isRejected(InetSocketAddress address) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(address);
      return false;
    } catch (IOException e) {
      return e instanceof BindException;
    }
  }
}
