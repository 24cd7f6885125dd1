package milena.broker.partition;

import akka.actor.typed.ActorRef;
import java.util.Optional;
import milena.broker.tier.cache.TierCache;
import milena.common.TopicIdPartition;
import milena.metrics.ReplicaCounter;

/**
 * Another thread's access to a replica on this node: its actor, its published view, and
 * notifications.
 */
public interface PartitionHandle {
  TopicIdPartition id();

  /** The replica's actor. */
  ActorRef<PartitionReplica.Command> replica();

  /** The newest published view; never null. */
  PartitionView view();

  /** Counts for the replica's topic. */
  ReplicaCounter counter();

  /** The log directory that holds the replica. */
  ReplicaDirectory directory();

  /**
   * Whether the replica or its directory has failed: answer KAFKA_STORAGE_ERROR, whatever else the
   * view says.
   */
  default boolean isOffline() {
    return view().offline();
  }

  /**
   * Whether this leader has lost contact with the controller. Offsets past its log end may then
   * exist at a successor, so their readers must retry instead of resetting their position.
   */
  default boolean mayHaveSuccessor() {
    return false;
  }

  /** Whether the topic's settings ask for compaction. */
  default boolean isCompacted() {
    return false;
  }

  /** A read of the log has met damage, so the log is scanned out of turn. */
  default void suspectDamage() {}

  /** Returns true at most once a minute, so that clients' retries don't flood the log. */
  default boolean shouldLogReadError() {
    return true;
  }

  /** Whether to scan the log out of turn. A suspicion counts for one call. */
  default boolean takeScanRequest() {
    return false;
  }

  /** Whether a follower has told this leader that it has deleted the record at this offset. */
  default boolean isDeletedAt(int follower, long offset) {
    return false;
  }

  /**
   * Whether a follower must not discard its log yet, because this leader first lists remote storage
   * again. After false, {@link #view()} has the gaps that it found.
   */
  default boolean listsFirstFor(int follower) {
    return false;
  }

  /** The node's cache of stored records; empty if the node has no store. */
  Optional<TierCache> cache();

  /** Tells the watchers that records have arrived from the store; any thread. */
  void loaded();

  /**
   * Calls {@code watcher} after each later publication, on the replica's thread, until {@link
   * #unwatch}. Read {@link #view()} once more after this call: a view published just before it is
   * not reported.
   */
  void watch(Watcher watcher);

  void unwatch(Watcher watcher);

  /** Receives each published view and the replica's end; must not block. */
  interface Watcher {
    void published(PartitionView view);

    /** Some of the partition's records have arrived from the store; called on any thread. */
    default void loaded() {}

    /** Whether this watcher waits for records to be committed; called on any thread. */
    default boolean awaitsCommits() {
      return false;
    }

    /** The replica has stopped: the topic was deleted or the node is stopping. */
    void stopped();
  }
}
