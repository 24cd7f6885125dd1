package milena.broker.raft;

import java.util.List;

/**
 * Describes the quorum of the metadata log as one node knows it.
 *
 * @param leader the leading node's id, -1 when none is known
 * @param committed the last committed entry
 * @param progress the voters' progress: the leader knows all, others only their own
 * @param observers the progress of nodes that read the log without voting, if known
 */
public record QuorumState(
    int leader, long term, long committed, List<Progress> progress, List<Progress> observers) {

  /** The state when nothing is known. */
  public static final QuorumState UNKNOWN = new QuorumState(-1, -1, -1, List.of(), List.of());

  public QuorumState {
    progress = List.copyOf(progress);
    observers = List.copyOf(observers);
  }

  /** The same voters, with these observers. */
  public QuorumState with(List<Progress> others) {
    return new QuorumState(leader, term, committed, progress, others);
  }

  /**
   * A node's progress.
   *
   * @param lastEntry its last known entry, -1 if unknown
   * @param heardMsAgo time since its last response; 0 for the node itself, -1 if unknown
   * @param caughtUpMsAgo time since it last had all committed entries, -1 if unknown
   */
  public record Progress(int nodeId, long lastEntry, long heardMsAgo, long caughtUpMsAgo) {}
}
