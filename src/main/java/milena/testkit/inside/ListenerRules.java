package milena.testkit.inside;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import milena.node.settings.ListenerList;
import milena.node.settings.ListenerList.Entry;
import milena.testkit.ClientAccess;
import milena.testkit.Nodes.Plan;
import milena.testkit.Nodes.Roles;

/** Rejects listener settings with which a test's nodes would only wait for one another. */
final class ListenerRules {
  private static final String LISTENERS = "listeners";
  private static final String ADVERTISED = "advertised.listeners";

  private ListenerRules() {}

  /**
   * @throws IllegalArgumentException when the settings can't work
   */
  static void check(Plan plan) {
    Roles roles = plan.roles() == null ? new Roles(1, 0, 0) : plan.roles();
    List<Integer> ids =
        IntStream.rangeClosed(1, roles.both() + roles.controllers() + roles.brokers())
            .boxed()
            .toList();
    if (sharing(plan, ids, LISTENERS) > 1) {
      throw shared(LISTENERS);
    }
    List<Integer> brokers =
        ids.stream().filter(id -> id <= roles.both() || id > ids.size() - roles.brokers()).toList();
    if (sharing(plan, brokers, ADVERTISED) > 1 && hasFixedPort(plan.settings().get(ADVERTISED))) {
      throw shared(ADVERTISED);
    }
    int[] ports = plan.access().portsOf(brokers.size());
    for (int i = 0; i < ports.length; i++) {
      Optional<Entry> own = new ListenerList(plan.settingsOf(brokers.get(i))).forClients();
      if (own.isPresent() && contradicts(own.get(), ports[i], plan.access())) {
        throw new IllegalArgumentException(
            "The setting listeners can't be combined with tls, sasl or another port, which define"
                + " the listeners themselves. Remove one of the two.");
      }
    }
  }

  /** Tests written for {@code @EmbeddedKafka} often name the same port in both places. */
  private static boolean contradicts(Entry listener, int port, ClientAccess access) {
    return access.isSecure() || port != 0 && port != listener.port();
  }

  /** How many of the nodes take the value that the plan has for all. */
  private static long sharing(Plan plan, List<Integer> ids, String setting) {
    return ids.stream()
        .filter(id -> !plan.settingsOfNodes().getOrDefault(id, Map.of()).containsKey(setting))
        .filter(id -> plan.settings().containsKey(setting))
        .count();
  }

  private static boolean hasFixedPort(String listeners) {
    return Arrays.stream(listeners.split(","))
        .flatMap(each -> Entry.parse(each).stream())
        .anyMatch(each -> each.port() != 0);
  }

  private static IllegalArgumentException shared(String setting) {
    return new IllegalArgumentException(
        ("Several nodes can't share the setting %s, since each needs its own ports. Use port, tls"
                + " and sasl instead, or set it for each node with"
                + " MilenaCluster.builder().config(node, name, value).")
            .formatted(setting));
  }
}
