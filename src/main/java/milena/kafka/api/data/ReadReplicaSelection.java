package milena.kafka.api.data;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntPredicate;
import milena.broker.logging.RateLimitedLog;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.kafka.api.RequestContext;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.ClientMetadata.DefaultClientMetadata;
import org.apache.kafka.common.replica.PartitionView.DefaultPartitionView;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;
import org.apache.kafka.common.replica.ReplicaView.DefaultReplicaView;
import org.slf4j.LoggerFactory;

/**
 * Applies {@code replica.selector.class} (KIP-392). Kafka's rack-aware selector is built in, so
 * that it costs consumers without a rack nothing; any other is called as a plugin.
 */
final class ReadReplicaSelection {
  private final RateLimitedLog failures =
      new RateLimitedLog(LoggerFactory.getLogger(ReadReplicaSelection.class));
  private final boolean isOn;

  /** Null without a selector, and for the built-in one. */
  private final ReplicaSelector plugin;

  ReadReplicaSelection(Optional<ReplicaSelector> selector) {
    this.isOn = selector.isPresent();
    this.plugin =
        selector.filter(each -> each.getClass() != RackAwareReplicaSelector.class).orElse(null);
  }

  boolean isOn() {
    return isOn;
  }

  /**
   * Whether this client may be sent to a follower. A plugin also decides for those without rack.
   */
  boolean appliesTo(FetchClient client) {
    return plugin == null ? !client.rack().isEmpty() : client.anyReplica();
  }

  /** The follower that should serve this offset; empty for the leader. */
  OptionalInt follower(
      FetchParams params, PartitionHandle handle, PartitionView leader, long offset) {
    if (NearestReplica.mayLack(leader, offset)) {
      return OptionalInt.empty();
    }
    ClusterImage image = params.partitions().image();
    RequestContext context = params.context();
    String listener = context.listenerName();
    String rack = params.client().rack();
    IntPredicate hasRecord = follower -> !handle.isDeletedAt(follower, offset);
    if (plugin == null) {
      return NearestReplica.of(image, leader.id(), rack, listener, hasRecord);
    }
    List<BrokerImage> followers =
        NearestReplica.followers(image, leader.id(), listener, hasRecord).toList();
    BrokerImage self = image.brokers().get(leader.leaderId());
    if (followers.isEmpty() || self == null || offset > leader.highWatermark()) {
      return OptionalInt.empty();
    }
    ReplicaView leading = replica(self, listener, leader.log().logEndOffset());
    Set<ReplicaView> replicas = new HashSet<>(Set.of(leading));
    // The leader publishes no offsets of followers; those in the ISR have reached this one.
    followers.forEach(each -> replicas.add(replica(each, listener, leader.highWatermark())));
    String clientId = context.clientId() == null ? "" : context.clientId();
    ClientMetadata client =
        new DefaultClientMetadata(
            rack, clientId, context.clientAddress(), context.principal(), listener);
    try {
      int selected =
          plugin
              .select(leader.name(), client, new DefaultPartitionView(replicas, leading))
              .orElse(leading)
              .endpoint()
              .id();
      return followers.stream().mapToInt(BrokerImage::id).filter(id -> id == selected).findAny();
    } catch (Throwable e) { // other languages throw checked exceptions without declaring them
      failures.error(
          "replica.selector.class: {} failed for {}, so the consumer reads from the leader.",
          plugin.getClass().getName(),
          leader.name(),
          e);
      return OptionalInt.empty();
    }
  }

  private static ReplicaView replica(BrokerImage broker, String listener, long logEndOffset) {
    Endpoint endpoint = broker.listeners().getOrDefault(listener, new Endpoint("", -1, ""));
    Node node = new Node(broker.id(), endpoint.host(), endpoint.port(), broker.rack().orElse(null));
    return new DefaultReplicaView(node, logEndOffset, 0);
  }
}
