package milena.broker.share.state;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.metadata.VerifiedImage;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest.Delete;
import milena.share.state.ShareStateRequest.StoreAgain;
import org.apache.kafka.common.internals.Topic;

/**
 * Keeps the partitions of {@code __share_group_state} on this node small. Compaction can't do that,
 * since a state is more than its newest record. So this actor deletes all records before the oldest
 * snapshot that is still needed, and requests new snapshots of states that hold back much of the
 * log. It also deletes the states of deleted topics.
 */
public final class ShareStateUpkeep {
  /** The maximum number of new snapshots per partition and tick. */
  private static final int STORE_AGAIN_MAX = 1_000;

  private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(30);

  enum Tick {
    PRUNE
  }

  private final ShareStateCoordinators coordinators;

  private final ImageSource images;
  private final PartitionRegistry replicas;

  /** The high watermarks at the last tick: by now, all states know of the records before them. */
  private Map<TopicIdPartition, Long> settled = new HashMap<>();

  public static Behavior<Tick> create(
      ShareStateCoordinators coordinators,
      ImageSource images,
      PartitionRegistry replicas,
      Duration interval) {
    return Behaviors.supervise(
            Behaviors.<Tick>withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Tick.PRUNE, interval);
                  var upkeep = new ShareStateUpkeep(coordinators, images, replicas);
                  return Behaviors.receiveMessage(tick -> upkeep.onPrune());
                }))
        .onFailure(SupervisorStrategy.restart());
  }

  private ShareStateUpkeep(
      ShareStateCoordinators coordinators, ImageSource images, PartitionRegistry replicas) {

    this.coordinators = coordinators;
    this.images = images;
    this.replicas = replicas;
  }

  private Behavior<Tick> onPrune() {
    ClusterImage image = images.current();
    TopicImage topic = image.topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    Map<TopicIdPartition, Long> before = settled;
    settled = new HashMap<>();
    for (int k = 0; topic != null && k < topic.partitions().size(); k++) {
      Collection<ShareStateView> states = coordinators.list(k);
      PartitionHandle replica = replicas.find(new TopicIdPartition(topic.id(), k));
      if (states == null || replica == null) {
        continue;
      }
      PartitionView view = replica.view();
      settled.put(view.id(), view.highWatermark());
      VerifiedImage.of(image).ifPresent(verified -> deleteOrphans(states, verified));
      Long settledBefore = before.get(view.id());
      if (settledBefore != null) {
        prune(replica, states, settledBefore);
      }
    }
    return Behaviors.same();
  }

  private void deleteOrphans(Collection<ShareStateView> states, VerifiedImage verified) {
    for (ShareStateView state : states) {
      if (!verified.image().topics().containsKey(state.key().partition().topicId())) {
        DecisionLog.REMOVED_OFFSETS.log(
            "Deleting the state of share group {} for {}: the topic was deleted.",
            state.key().groupId(),
            state.key().partition());
        coordinators.ask(state.key().coordinatorKey(), new Delete());
      }
    }
  }

  private void prune(
      PartitionHandle replica, Collection<ShareStateView> states, long settledBefore) {
    long needed =
        states.stream().mapToLong(ShareStateView::snapshotOffset).reduce(settledBefore, Math::min);
    PartitionView view = replica.view();
    if (needed > view.log().logStartOffset()) {
      replica
          .replica()
          .tell(
              new DeleteRecords(
                  needed, System.nanoTime() + DELETION_TIMEOUT.toNanos(), deleted -> {}));
    }
    // Storing all states again pays if that frees more records than it writes.
    if (view.highWatermark() - needed > 2L * states.size()) {
      states.stream()
          .filter(state -> state.snapshotOffset() < settledBefore)
          .sorted(Comparator.comparingLong(ShareStateView::snapshotOffset))
          .limit(STORE_AGAIN_MAX)
          .map(ShareStateView::key)
          .map(SharePartitionKey::coordinatorKey)
          .forEach(key -> coordinators.ask(key, new StoreAgain()));
    }
  }
}
