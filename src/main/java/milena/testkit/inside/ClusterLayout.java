package milena.testkit.inside;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import milena.common.config.NodePortProtection;
import milena.node.FreePorts;
import milena.node.settings.ListenerList;
import milena.node.settings.ListenerList.Entry;
import milena.testkit.Nodes.Plan;
import milena.testkit.Nodes.Roles;

/** Assigns roles and addresses to a test cluster's nodes. */
final class ClusterLayout {
  private static final String HOST = "127.0.0.1";

  private final Map<Integer, Place> places = new TreeMap<>();

  /**
   * @param client the first listener for clients; null unless the node is a broker
   * @param controller the controller listener; null unless the node is a controller
   */
  private record Place(Role role, Entry client, Entry controller) {}

  private enum Role {
    BOTH("broker,controller"),
    CONTROLLER("controller"),
    BROKER("broker");

    private final String told;

    Role(String told) {
      this.told = told;
    }
  }

  /**
   * Numbers the nodes from 1: first those with both roles, last the brokers. A node gets free ports
   * unless the plan has others for it.
   */
  ClusterLayout(Plan plan) {
    Roles counts = plan.roles();
    List<Role> roles = new ArrayList<>(Collections.nCopies(counts.both(), Role.BOTH));
    roles.addAll(Collections.nCopies(counts.controllers(), Role.CONTROLLER));
    roles.addAll(Collections.nCopies(counts.brokers(), Role.BROKER));
    int[] ports = plan.access().portsOf(counts.both() + counts.brokers());
    int brokers = 0;
    for (Role role : roles) {
      int id = places.size() + 1;
      ListenerList own = new ListenerList(plan.settingsOf(id));
      Entry client = null;
      Entry controller = null;
      if (role != Role.CONTROLLER) {
        Entry usual = new Entry(plan.access().protocol(), HOST, ports[brokers++]);
        client = withPort(own.forClients().orElse(usual), ports);
      }
      if (role != Role.BROKER) {
        controller = withPort(own.forControllers().orElse(own.loopbackController()), ports);
      }
      places.put(id, new Place(role, client, controller));
    }
  }

  private static Entry withPort(Entry listener, int[] reserved) {
    while (listener.port() == 0) {
      int free = FreePorts.some(1).get(0);
      if (Arrays.stream(reserved).noneMatch(port -> port == free)) {
        return new Entry(listener.name(), listener.host(), free);
      }
    }
    return listener;
  }

  List<Integer> nodeIds() {
    return List.copyOf(places.keySet());
  }

  List<Integer> controllerIds() {
    return nodeIds().stream().filter(id -> places.get(id).role() != Role.BROKER).toList();
  }

  String bootstrapServers() {
    return places.values().stream()
        .filter(place -> place.role() != Role.CONTROLLER)
        .map(place -> address(place.client()))
        .collect(Collectors.joining(","));
  }

  String controllers() {
    return places.values().stream()
        .filter(place -> place.role() != Role.BROKER)
        .map(place -> address(place.controller()))
        .collect(Collectors.joining(","));
  }

  /** The replicas of a topic: as many as there are brokers, but three at most. */
  int replicas() {
    return (int)
        Math.min(3, places.values().stream().filter(p -> p.role() != Role.CONTROLLER).count());
  }

  /**
   * The node's settings for its roles and ports.
   *
   * @param given the test's settings, which take precedence
   */
  Map<String, String> settingsOf(int id, Map<String, String> given) {
    Map<String, String> settings = new LinkedHashMap<>();
    Place place = places.get(id);
    settings.put("node.id", Integer.toString(id));
    settings.put("process.roles", place.role().told);
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put(
        "controller.quorum.voters",
        places.entrySet().stream()
            .filter(each -> each.getValue().role() != Role.BROKER)
            .map(each -> each.getKey() + "@" + address(each.getValue().controller()))
            .collect(Collectors.joining(",")));
    if (place.role() == Role.BROKER) {
      settings.put("milena.remote.port", "0");
    }
    // A test secures only the client listeners, and the nodes' ports are on loopback by default.
    settings.put(NodePortProtection.FIREWALLED, "true");
    String replicas = Integer.toString(replicas());
    settings.put("default.replication.factor", replicas);
    settings.put("offsets.topic.replication.factor", replicas);
    settings.put("transaction.state.log.replication.factor", replicas);
    settings.put("share.coordinator.state.topic.replication.factor", replicas);
    settings.putAll(given);
    if (place.client() != null) {
      new ListenerList(settings).ensure(place.client());
    }
    if (place.controller() != null) {
      new ListenerList(settings).ensure(place.controller());
    }
    return settings;
  }

  private static String address(Entry listener) {
    boolean isWildcard = listener.host().isEmpty() || listener.host().equals("0.0.0.0");
    return (isWildcard ? HOST : listener.host()) + ":" + listener.port();
  }
}
