package milena.testkit.inside;

import java.util.Arrays;
import java.util.stream.Collectors;
import milena.node.MilenaNode;

/**
 * Remembers the ports that a single broker chose at its first start, for restarts.
 *
 * @param listeners the setting with those ports
 */
record TakenPorts(String bootstrapServers, String listeners) {
  /**
   * @param requested the setting {@code listeners} of the first start
   */
  static TakenPorts of(MilenaNode node, String requested) {
    return new TakenPorts(
        node.bootstrapServers(),
        Arrays.stream(requested.split(","))
            .map(listener -> withPort(listener.strip(), node))
            .collect(Collectors.joining(",")));
  }

  private static String withPort(String listener, MilenaNode node) {
    if (!listener.endsWith(":0")) {
      return listener;
    }
    try {
      String address = node.bootstrapServers(listener.substring(0, listener.indexOf(':')));
      return listener.substring(0, listener.length() - 1) + portOf(address);
    } catch (IllegalArgumentException notForClients) {
      return listener;
    }
  }

  private static String portOf(String address) {
    return address.substring(address.lastIndexOf(':') + 1);
  }
}
