package milena.testkit.inside;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.node.FreePorts;
import milena.testkit.Nodes.Roles;

/** A cluster's nodes with their roles and their ports on 127.0.0.1. */
final class ClusterLayout {
  private static final String HOST = "127.0.0.1";

  private final Map<Integer, Place> places = new TreeMap<>();

  /**
   * @param client port of the Kafka listener, if the node is a broker
   * @param controller port of the controller listener, if it is a controller
   */
  private record Place(Role role, int client, int controller) {}

  private enum Role {
    BOTH("broker,controller"),
    CONTROLLER("controller"),
    BROKER("broker");

    private final String told;

    Role(String told) {
      this.told = told;
    }
  }

  /** Numbers the nodes from 1: first those with both roles, last the brokers. */
  ClusterLayout(Roles counts) {
    List<Role> roles = new ArrayList<>();
    roles.addAll(Stream.generate(() -> Role.BOTH).limit(counts.both()).toList());
    roles.addAll(Stream.generate(() -> Role.CONTROLLER).limit(counts.controllers()).toList());
    roles.addAll(Stream.generate(() -> Role.BROKER).limit(counts.brokers()).toList());
    List<Integer> free = FreePorts.some(2 * roles.size());
    for (int i = 0; i < roles.size(); i++) {
      places.put(i + 1, new Place(roles.get(i), free.get(2 * i), free.get(2 * i + 1)));
    }
  }

  List<Integer> nodeIds() {
    return List.copyOf(places.keySet());
  }

  String bootstrapServers() {
    return places.values().stream()
        .filter(place -> place.role() != Role.CONTROLLER)
        .map(place -> HOST + ":" + place.client())
        .collect(Collectors.joining(","));
  }

  String controllers() {
    return places.values().stream()
        .filter(place -> place.role() != Role.BROKER)
        .map(place -> HOST + ":" + place.controller())
        .collect(Collectors.joining(","));
  }

  /** The replicas of a topic: as many as there are brokers, but three at most. */
  int replicas() {
    return (int)
        Math.min(3, places.values().stream().filter(p -> p.role() != Role.CONTROLLER).count());
  }

  /** The node's settings for its roles and ports. */
  Map<String, String> settingsOf(int id) {
    Map<String, String> settings = new LinkedHashMap<>();
    Role role = places.get(id).role();
    settings.put("node.id", Integer.toString(id));
    settings.put("process.roles", role.told);
    settings.put("listeners", listeners(places.get(id)));
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put(
        "controller.quorum.voters",
        places.entrySet().stream()
            .filter(each -> each.getValue().role() != Role.BROKER)
            .map(each -> each.getKey() + "@" + HOST + ":" + each.getValue().controller())
            .collect(Collectors.joining(",")));
    String replicas = Integer.toString(replicas());
    settings.put("offsets.topic.replication.factor", replicas);
    settings.put("transaction.state.log.replication.factor", replicas);
    settings.put("share.coordinator.state.topic.replication.factor", replicas);
    return settings;
  }

  private static String listeners(Place place) {
    String forClients = "PLAINTEXT://" + HOST + ":" + place.client();
    String forControllers = "CONTROLLER://" + HOST + ":" + place.controller();
    return switch (place.role()) {
      case BOTH -> forClients + "," + forControllers;
      case CONTROLLER -> forControllers;
      case BROKER -> forClients;
    };
  }
}
