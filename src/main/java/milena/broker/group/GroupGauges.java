package milena.broker.group;

import static milena.group.message.GroupType.CLASSIC;
import static milena.group.message.GroupType.CONSUMER;
import static milena.group.message.GroupType.SHARE;
import static milena.group.message.GroupType.STREAMS;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.group.GroupView;
import milena.group.message.GroupType;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Registers metrics for the groups that this node coordinates, their states and their offsets. */
public record GroupGauges(GroupCoordinators groups) implements Metrics.Source {
  private static final Family CLASSIC_GROUPS =
      classic("", "Groups with the classic protocol that this node coordinates.");

  /** The keys are the state names that ListGroups uses. */
  private static final Map<String, Family> CLASSIC_BY_STATE =
      Map.of(
          "Stable", classic("Stable", "Groups in the Stable state."),
          "PreparingRebalance", classic("PreparingRebalance", "Groups that wait for members."),
          "CompletingRebalance",
              classic("CompletingRebalance", "Groups that wait for their leader's assignment."),
          "Empty", classic("Empty", "Groups without members."));

  private static final String OFFSETS_HELP = "Committed offsets of the groups of this node.";

  /** Kafka has them under an older and a newer name. */
  private static final List<Family> OFFSETS =
      List.of(
          Family.gauge(
              "kafka.coordinator.group", "GroupMetadataManager", "NumOffsets", OFFSETS_HELP),
          attribute(Kind.GAUGE, "offset-count", OFFSETS_HELP));

  private static final Family BY_PROTOCOL =
      attribute(Kind.GAUGE, "group-count", "Groups by rebalance protocol.", "protocol");

  /** The groups of one protocol, by their states' names. */
  private record ByState(Family family, List<String> states) {
    static ByState of(GroupType type, String... states) {
      String name = type.displayName();
      return new ByState(
          attribute(
              Kind.GAUGE, name + "-group-count", "Groups with the " + name + " protocol.", "state"),
          List.of(states));
    }
  }

  private static final Map<GroupType, ByState> BY_STATE =
      Map.of(
          CLASSIC,
              ByState.of(
                  CLASSIC, "PreparingRebalance", "CompletingRebalance", "Stable", "Dead", "Empty"),
          CONSUMER, ByState.of(CONSUMER, "Empty", "Assigning", "Reconciling", "Stable"),
          SHARE, ByState.of(SHARE, "Empty", "Stable"),
          STREAMS, ByState.of(STREAMS, "Empty", "NotReady", "Assigning", "Reconciling", "Stable"));

  private static Family classic(String state, String help) {
    return Family.gauge(
        "kafka.coordinator.group", "GroupMetadataManager", "NumGroups" + state, help);
  }

  static Family attribute(Kind kind, String name, String help, String... labels) {
    return Family.attribute(
        kind,
        "kafka_server_group_coordinator_metrics_" + name.replace('-', '_'),
        "kafka.server",
        "group-coordinator-metrics",
        name,
        help,
        labels);
  }

  private record Count(GroupType type, String state) {}

  @Override
  public void read(Samples samples) {
    Map<GroupType, Integer> types = new HashMap<>();
    Map<Count, Integer> states = new HashMap<>();
    long offsets = 0;
    for (GroupView group : groups.list()) {
      offsets += group.offsets();
      types.merge(group.type(), 1, Integer::sum);
      states.merge(new Count(group.type(), group.state()), 1, Integer::sum);
    }
    for (Family family : OFFSETS) {
      samples.add(family, offsets);
    }
    samples.add(CLASSIC_GROUPS, types.getOrDefault(CLASSIC, 0));
    CLASSIC_BY_STATE.forEach(
        (state, family) -> samples.add(family, states.getOrDefault(new Count(CLASSIC, state), 0)));
    for (GroupType type : GroupType.values()) {
      samples.add(BY_PROTOCOL, types.getOrDefault(type, 0), type.displayName());
    }
    BY_STATE.forEach(
        (type, by) ->
            by.states()
                .forEach(
                    state ->
                        samples.add(
                            by.family(), states.getOrDefault(new Count(type, state), 0), state)));
  }
}
