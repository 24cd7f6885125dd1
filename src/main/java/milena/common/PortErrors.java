package milena.common;

import java.net.InetSocketAddress;

/** Explains why a port can't be bound, and what to do. */
public final class PortErrors {
  private PortErrors() {}

  /** The reason, to be put after a colon; without a full stop. */
  public static String reason(InetSocketAddress address, Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (address.isUnresolved()) {
      return "unknown host";
    }
    if (message.contains("already in use")) {
      return "another process uses this port. Stop it, or choose another port";
    }
    if (message.contains("assign requested address")) {
      return "this machine has no such address";
    }
    if (message.contains("Permission denied")) {
      return "the user " + System.getProperty("user.name") + " may not use this port";
    }
    return message;
  }
}
