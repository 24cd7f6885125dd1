package milena.broker.partition;

import akka.actor.typed.ActorRef;
import milena.common.TopicIdPartition;

/** A message to a node's fetchers. Followers send those that are named here. */
public interface FetcherCommand {
  /**
   * A replica has become a follower, or replaces its position.
   *
   * @param offset the replica's log end
   * @param lastEpoch the leader epoch of its last record; -1 for none
   * @param logStart the replica's log start
   */
  record Follow(
      TopicIdPartition id,
      int leader,
      int leaderEpoch,
      long offset,
      int lastEpoch,
      long logStart,
      ActorRef<PartitionReplica.Command> replica)
      implements FetcherCommand {}

  /** A replica is no longer a follower. */
  record Unfollow(TopicIdPartition id) implements FetcherCommand {}

  /** A replica has processed the fetched data; this is its new position. */
  record Processed(TopicIdPartition id, int leaderEpoch, long offset, int lastEpoch, long logStart)
      implements FetcherCommand {}

  /** A replica could not use the fetched data, so it has to be fetched again later. */
  record Rejected(TopicIdPartition id, int leaderEpoch) implements FetcherCommand {}
}
