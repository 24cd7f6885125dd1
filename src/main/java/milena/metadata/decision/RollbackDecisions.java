package milena.metadata.decision;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.metadata.MetadataHistory;
import milena.metadata.PartitionImage;
import milena.metadata.Rollback;
import milena.metadata.TieredTopics;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.TopicImage;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.PastLosses;
import milena.metadata.recovery.RecoveryCodec;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Detects that committed metadata was lost, and declares a {@link Rollback}. Nodes apply only
 * committed events, so a node that knows an event which the controller lacks is the evidence.
 *
 * <p>A deposed controller lacks events too, but it can't commit. So every finding comes with
 * events, and counts only when those are committed.
 */
public final class RollbackDecisions {
  /** Tells a node to discard its metadata and to restart. */
  public static final Errors FORKED = Errors.POSITION_OUT_OF_RANGE;

  private static final Outcome RETRY =
      Outcome.of(Errors.BROKER_NOT_AVAILABLE, "The cluster's metadata was rolled back.");

  private RollbackDecisions() {}

  /**
   * Checks a node's announcement. If the result is present, it rejects the announcement.
   *
   * @param applied the node's metadata
   * @param stored the metadata that it had before its restart; null if unknown
   */
  public static Optional<Proposal<Outcome>> checkNode(
      ClusterImage image,
      MemberNode node,
      MetadataHistory applied,
      MetadataHistory stored,
      long nowMs) {
    MetadataDelta delta = new MetadataDelta(image);
    if (isLost(image, stored)) {
      onLost(delta, node.id(), stored, nowMs);
    }
    if (isLost(image, applied)) {
      onLost(delta, node.id(), applied, nowMs);
      delta.add(new MemberEvent.NodeGone(node.id(), node.uid()));
      return Optional.of(delta.propose(Outcome.of(FORKED)));
    }
    return delta.size() == 0 ? Optional.empty() : Optional.of(delta.propose(RETRY));
  }

  /**
   * Checks the announcement of the only voter, whose log was copied without a clean shutdown. The
   * original may have gone on, so ids and epochs always skip ahead. If the node {@link
   * #isWholeCluster}, no later evidence is to be expected, and deletions don't wait for any.
   *
   * @param stored as for {@link #checkNode}, which has found no loss
   * @param onDisk the node's topics. One that the metadata lacks was copied later than that
   */
  public static Optional<Proposal<Outcome>> checkCopy(
      ClusterImage image, int nodeId, MetadataHistory stored, Set<Uuid> onDisk, long nowMs) {
    if (Rollback.of(image).covers(stored.rollbackEpoch())) {
      return Optional.empty(); // the run repeats its announcement
    }
    MetadataDelta delta = new MetadataDelta(image);
    onLost(delta, nodeId, stored.withUnknownEnd(), nowMs);
    boolean knowsAll = onDisk.stream().allMatch(image.topics()::containsKey);
    if (knowsAll && isWholeCluster(image, nodeId) && !Rollback.isPending(image)) {
      delta.add(Rollback.of(delta.image()).accepted());
    }
    return Optional.of(delta.propose(RETRY));
  }

  /** Whether no other node and no remote storage can have data that a copy of this node lacks. */
  static boolean isWholeCluster(ClusterImage image, int nodeId) {
    Set<Integer> self = Set.of(nodeId);
    return self.containsAll(image.brokers().keySet())
        && self.containsAll(image.membership().nodes().keySet())
        && image.topics().values().stream()
            .flatMap(topic -> topic.partitions().stream())
            .allMatch(partition -> self.containsAll(partition.replicas()))
        && HiddenConfig.REMOTE_STORAGE.in(image).isEmpty()
        && TieredTopics.first(image).isEmpty();
  }

  /**
   * Checks a broker's request as {@link #checkNode} does, since it may come before the next
   * announcement.
   */
  public static Optional<Proposal<Outcome>> checkBroker(
      ClusterImage image, int brokerId, MetadataHistory applied, long nowMs) {
    if (!isLost(image, applied)) {
      return Optional.empty();
    }
    MetadataDelta delta = new MetadataDelta(image);
    onLost(delta, brokerId, applied, nowMs);
    return Optional.of(delta.propose(RETRY));
  }

  /** A directory of another cluster proves nothing about this one. */
  private static boolean isLost(ClusterImage image, MetadataHistory known) {
    return known != null
        && image.clusterId().equals(Optional.of(known.clusterId()))
        && !MetadataHistory.of(image).contains(known);
  }

  private static void onLost(MetadataDelta delta, int nodeId, MetadataHistory lost, long nowMs) {
    String cause =
        lost.hasUnknownEnd()
            ? "a majority of the controllers was started from incomplete files, or from copies made without a clean shutdown"
            : "node " + nodeId + " knew changes that the controllers have lost";
    if (!Rollback.of(delta.image()).covers(lost.rollbackEpoch())) {
      declare(delta, lost.rollbackEpoch(), nowMs, cause);
    }
    if (!Rollback.of(delta.image()).lost().includes(lost)) {
      Rollback.addLost(delta.image(), lost, cause).forEach(delta::add);
    }
  }

  /**
   * All nodes restart, which discards whatever they derived from the lost events: their roles,
   * their blocks of producer ids, and their Akka cluster.
   */
  private static void declare(MetadataDelta delta, int usedEpoch, long nowMs, String cause) {
    ClusterImage image = delta.image();
    for (TopicImage topic : image.topics().values()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        stop(delta, new TopicIdPartition(topic.id(), i), topic.partition(i));
      }
    }
    Rollback.declare(delta.image(), usedEpoch, nowMs, cause).forEach(delta::add);
    for (BrokerImage broker : image.brokers().values()) {
      delta.add(new BrokerStateChanged(broker.id(), broker.epoch(), true, false));
    }
    for (MemberNode node : image.membership().nodes().values()) {
      delta.add(new MemberEvent.NodeGone(node.id(), node.uid()));
    }
  }

  /** An outdated ISR doesn't show who has all records, so the replicas must compare their logs. */
  private static void stop(MetadataDelta delta, TopicIdPartition id, PartitionImage partition) {
    List<Integer> replicas = partition.replicas();
    PartitionImage stopped =
        replicas.size() == 1
            ? partition.stopped(replicas, replicas.get(0))
            : partition.stopped(List.of(), PartitionImage.NO_LEADER);
    PastLosses losses = RecoveryCodec.losses(delta.image(), id).settled();
    RecoveryDecisions.store(delta, id, PartitionRecovery.of(stopped, losses));
    delta.add(new PartitionChanged(id, stopped));
  }

  /** Accepts the rollback with this epoch, and no later one that the operator has not seen. */
  public static Proposal<Outcome> accept(ClusterImage image, long epoch) {
    Rollback last = Rollback.of(image);
    if (last.epoch() != epoch) {
      return Proposal.reply(
          Outcome.of(
              Errors.INVALID_REQUEST,
              "The metadata was rolled back again. Check the settings again."));
    }
    return new Proposal<>(
        last.isAccepted() ? List.of() : List.of(last.accepted()), Outcome.SUCCESS);
  }
}
