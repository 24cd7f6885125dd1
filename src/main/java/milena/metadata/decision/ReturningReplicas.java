package milena.metadata.decision;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage;
import milena.metadata.DirectoryHistory;
import milena.metadata.PartitionImage;
import milena.metadata.PreviousStop;
import milena.metadata.TopicEvent;
import milena.metadata.TopicImage;
import milena.metadata.recovery.RecoveryEvent.DirectoryFailed;
import milena.metadata.recovery.RecoveryEvent.Loss;
import milena.metadata.recovery.RecoveryEvent.Returned;
import org.apache.kafka.common.Uuid;

/**
 * Decides which of a broker's replicas stay eligible, from what its log directories show. Each
 * replica also checks its own log when it opens ({@code FoundLog}).
 */
record ReturningReplicas(ElectionRules rules, MetadataDelta delta, int broker) {

  /**
   * @param earlier the incarnation that was last registered; null if there is none
   */
  void onRegistration(BrokerIdentity candidate, BrokerImage earlier) {
    RecoveryDecisions recovery = new RecoveryDecisions(rules);
    List<Uuid> restored =
        candidate.histories().stream()
            .filter(history -> earlier != null && history.hasMissed(earlier))
            .filter(
                history ->
                    history.showsCopy() || !NodeReleases.leftNoRunMark(delta.image(), earlier))
            .filter(history -> !isMovedSingleNode(history, earlier))
            .filter(history -> history.predates(earlier))
            .map(DirectoryHistory::directory)
            .toList();
    List<Uuid> renamed = earlier == null ? List.of() : renamed(candidate, earlier);
    boolean isMoved =
        earlier != null
            && candidate.histories().stream().anyMatch(each -> isMovedSingleNode(each, earlier));
    Set<Uuid> fsynced = fsyncedTopics(candidate, earlier);
    // A new replica serves before the broker has reported which directory it has chosen.
    boolean hasLostAny =
        earlier != null
            && renamed.isEmpty()
            && !candidate.directories().containsAll(earlier.directories());
    forEach(
        (id, directory) -> {
          boolean isGone =
              isLost(directory, candidate.directories()) && !renamed.contains(directory);
          if (isGone
              || restored.contains(directory)
              || isUnknown(directory) && (hasLostAny || !restored.isEmpty())) {
            recovery.apply(delta, id, new Returned(broker, Loss.ANY_RECORDS));
            return;
          }
          if (renamed.contains(directory)) {
            // The broker reports the new id, or that the replica is missing.
            PartitionImage partition = delta.image().partition(id);
            delta.add(
                new TopicEvent.PartitionChanged(
                    id, partition.withDirectory(broker, Uuid.ZERO_UUID)));
          }
          boolean isLossy =
              candidate.previousStop() == PreviousStop.LOSSY
                  && !isMoved
                  && !fsynced.contains(id.topicId());
          Loss loss = isLossy ? Loss.UNFLUSHED_RECORDS : Loss.NOTHING;
          recovery.apply(delta, id, new Returned(broker, loss));
        });
  }

  /** Only the last run's own directories can vouch for what that run has acknowledged. */
  private static Set<Uuid> fsyncedTopics(BrokerIdentity candidate, BrokerImage earlier) {
    return candidate.histories().stream()
        .filter(history -> earlier != null && history.wasUsedBy(earlier))
        .flatMap(history -> history.fsyncedTopics().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Nothing shows that such a copy lacks records, and no other replica could lead in its place. It
   * counts as a crash, so each log reports only what its checkpoints show to be missing.
   */
  private boolean isMovedSingleNode(DirectoryHistory history, BrokerImage earlier) {
    return history.wasCopiedFrom(earlier)
        && RollbackDecisions.isWholeCluster(delta.image(), broker);
  }

  /** Only these log directories of the running broker still work. */
  void onFailure(List<Uuid> online) {
    forEach(
        (id, directory) -> {
          if (isLost(directory, online)) {
            new RecoveryDecisions(rules).apply(delta, id, new DirectoryFailed(broker));
          }
        });
  }

  /**
   * The former ids of directories that have only lost their {@code meta.properties}: the last
   * incarnation used them, under ids that are all gone now.
   */
  private static List<Uuid> renamed(BrokerIdentity candidate, BrokerImage earlier) {
    List<Uuid> gone =
        earlier.directories().stream().filter(id -> !candidate.directories().contains(id)).toList();
    long found =
        candidate.histories().stream()
            .filter(history -> !earlier.directories().contains(history.directory()))
            .filter(history -> history.wasUsedBy(earlier))
            .count();
    return found >= gone.size() ? gone : List.of();
  }

  private static boolean isUnknown(Uuid directory) {
    return Uuid.ZERO_UUID.equals(directory) || PartitionImage.NOWHERE.equals(directory);
  }

  private static boolean isLost(Uuid directory, Collection<Uuid> present) {
    return !isUnknown(directory) && !present.contains(directory);
  }

  /** Visits the broker's replicas, each with its log directory. */
  private void forEach(BiConsumer<TopicIdPartition, Uuid> action) {
    for (TopicImage topic : delta.image().topics().values()) {
      int index = 0;
      for (PartitionImage partition : topic.partitions()) {
        if (partition.replicas().contains(broker)) {
          action.accept(new TopicIdPartition(topic.id(), index), partition.directoryOf(broker));
        }
        index++;
      }
    }
  }
}
