package milena.group.streams;

import java.util.List;
import milena.group.message.GroupTopics;

/** Caches values derived from a group's state and the cluster's topics, until either changes. */
final class TopologyView {
  private final StreamsState state;
  private long version = -1;
  private Topology topology;
  private ConfiguredTopology configured;
  private Endpoints endpoints;

  /**
   * Where the state of each partition is.
   *
   * @param epoch differs for each list; 0, as in a new member, for the empty list
   */
  record Endpoints(int epoch, List<EndpointPartitions> all) {}

  TopologyView(StreamsState state) {
    this.state = state;
  }

  /**
   * @param current the group's, or the one with which its first member joins
   */
  ConfiguredTopology configured(Topology current, GroupTopics topics) {
    see(topics);
    if (configured == null || topology != current) {
      topology = current;
      configured = ConfiguredTopology.of(current, topics);
    }
    return configured;
  }

  /** All coordinators find the same epoch for the same list. */
  Endpoints endpoints(GroupTopics topics) {
    see(topics);
    if (endpoints == null) {
      List<EndpointPartitions> all = EndpointPartitions.of(state, topics);
      // The hash of a set is a sum, which stays the same when a partition moves to another set.
      endpoints = new Endpoints(all.isEmpty() ? 0 : all.toString().hashCode(), all);
    }
    return endpoints;
  }

  private void see(GroupTopics topics) {
    if (topics.version() != version) {
      version = topics.version();
      configured = null;
      endpoints = null;
    }
  }

  /** The group's members or their tasks have changed. */
  void membersChanged() {
    endpoints = null;
  }
}
