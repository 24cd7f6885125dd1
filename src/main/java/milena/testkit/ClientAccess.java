package milena.testkit;

import java.io.Serializable;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes how clients connect to a test's brokers. It is not public API.
 *
 * @param ports one for each broker, or only that of the first broker; 0 for a free port
 * @param users the passwords for SASL by user name, in the order in which they were added
 * @hidden
 */
public record ClientAccess(List<Integer> ports, boolean tls, Map<String, String> users)
    implements Serializable {
  /** Free ports, without TLS or SASL. */
  public static final ClientAccess OPEN = new ClientAccess(List.of(0), false, Map.of());

  private static final int LAST_PORT = 65_535;

  ClientAccess withPorts(int... ports) {
    for (int port : ports) {
      requirePort(port);
    }
    return new ClientAccess(Arrays.stream(ports).boxed().toList(), tls, users);
  }

  ClientAccess withTls() {
    return new ClientAccess(ports, true, users);
  }

  ClientAccess withUser(String user, String password) {
    if (user.isEmpty() || password.isEmpty()) {
      throw new IllegalArgumentException("SASL needs a user name and a password that aren't empty");
    }
    Map<String, String> more = new LinkedHashMap<>(users);
    more.put(user, password);
    return new ClientAccess(ports, tls, more);
  }

  /** Whether clients need TLS or SASL. */
  public boolean isSecure() {
    return tls || !users.isEmpty();
  }

  /** The value of {@code security.protocol}, which is also the name of the client listener. */
  public String protocol() {
    return (users.isEmpty() ? "" : "SASL_") + (tls ? "SSL" : "PLAINTEXT");
  }

  /**
   * The port of each broker; 0 for a free port.
   *
   * @throws IllegalArgumentException when the ports don't fit this number of brokers
   */
  public int[] portsOf(int brokers) {
    if (ports.size() != 1 && ports.size() != brokers) {
      throw new IllegalArgumentException(
          "%d brokers need as many ports, or only the first, but not %s".formatted(brokers, ports));
    }
    int first = ports.get(0);
    int[] all = new int[brokers];
    Arrays.setAll(all, i -> ports.size() > 1 ? ports.get(i) : first == 0 ? 0 : first + i);
    Arrays.stream(all).forEach(ClientAccess::requirePort);
    return all;
  }

  private static void requirePort(int port) {
    if (port < 0 || port > LAST_PORT) {
      throw new IllegalArgumentException("A port must be from 0 to " + LAST_PORT + ", not " + port);
    }
  }

  /** Omits the passwords. */
  @Override
  public String toString() {
    return protocol() + " on " + ports;
  }
}
