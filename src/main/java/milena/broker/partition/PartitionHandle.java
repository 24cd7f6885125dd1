package milena.broker.partition;

import java.util.Optional;
import milena.common.TopicIdPartition;
import milena.metrics.ReplicaCounter;
import milena.tiering.runtime.cache.TierCache;

/**
 * Gives other threads access to a replica on this node: its actor, its published view, and change
 * notifications.
 */
public interface PartitionHandle {
  TopicIdPartition id();

  /** The replica's actor. */
  Recipient<PartitionReplica.Command> replica();

  /** Tells this leader how far a follower has replicated; any thread. */
  default void onFollowerFetched(PartitionReplica.FollowerFetched fetched) {
    replica().tell(fetched);
  }

  /** The newest published view; never null. */
  PartitionView view();

  /** Counts for the replica's topic. */
  ReplicaCounter counter();

  /** The log directory that holds the replica. */
  ReplicaDirectory directory();

  /**
   * Whether the replica or its directory has failed: respond with KAFKA_STORAGE_ERROR, whatever
   * else the view says.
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

  /** Whether this recently elected replica may have lost a tail that another replica has. */
  default boolean mayLackCommitted() {
    return false;
  }

  /** Whether this leader believes that a follower lacks records, or is up and out of sync. */
  default boolean awaitsFollowers() {
    return view().highWatermark() < view().log().logEndOffset();
  }

  /** Whether this leader has acknowledged records that a new member of the ISR still lacks. */
  default boolean hasBacklog() {
    return false;
  }

  /** Whether the topic's settings ask for compaction. */
  default boolean isCompacted() {
    return false;
  }

  /** Requests an early scan of the log, because a read has found damage. */
  default void suspectDamage() {}

  /** Returns true at most once a minute, so that clients' retries don't flood the log. */
  default boolean shouldLogReadError() {
    return true;
  }

  /** Whether an early scan of the log is requested. A request counts for one call. */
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

  /**
   * Where remote storage ends, if it was listed for this follower ({@link #listsFirstFor}); else
   * -1.
   */
  default long listedEndFor(int follower) {
    return -1;
  }

  /** The node's cache of remote records; empty if the node has no remote storage. */
  Optional<TierCache> cache();

  /** Tells the watchers that records have arrived from remote storage; any thread. */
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

    /** Some of the partition's records have arrived from remote storage; called on any thread. */
    default void loaded() {}

    /** Whether this watcher waits for records to be committed; called on any thread. */
    default boolean awaitsCommits() {
      return false;
    }

    /** The replica has stopped: the topic was deleted or the node is stopping. */
    void stopped();
  }
}
