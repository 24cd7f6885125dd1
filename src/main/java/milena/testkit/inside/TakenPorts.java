package milena.testkit.inside;

import java.util.Arrays;
import java.util.stream.Collectors;
import milena.node.MilenaNode;

/**
 * The free ports that a single broker took at its first start. It gets them again at the next.
 *
 * @param listeners the test's setting with those ports; null if the test has none
 */
record TakenPorts(String bootstrapServers, String listeners) {
  /**
   * @param asked the test's setting {@code listeners}, or null
   */
  static TakenPorts of(MilenaNode node, String asked) {
    return new TakenPorts(
        node.bootstrapServers(),
        asked == null
            ? null
            : Arrays.stream(asked.split(","))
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

  void giveTo(MilenaNode.Builder node) {
    if (listeners == null) {
      node.port(Integer.parseInt(portOf(bootstrapServers)));
    } else {
      node.config("listeners", listeners);
    }
  }

  private static String portOf(String address) {
    return address.substring(address.lastIndexOf(':') + 1);
  }
}
