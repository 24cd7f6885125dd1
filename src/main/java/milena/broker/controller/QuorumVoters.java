package milena.broker.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.broker.raft.QuorumState;
import milena.broker.raft.QuorumState.Progress;

/**
 * Tracks when the leader last heard from each voter, and when each last had all committed entries.
 * The metadata log only knows the present, so its state is sampled every second. As in Kafka, a new
 * leader knows nothing of a voter before it hears from it.
 */
final class QuorumVoters {
  private static final long UNKNOWN = -1;
  private static final long UPDATE_INTERVAL_MS = 1_000;

  private final Map<Integer, Long> caughtUpMs = new HashMap<>();
  private long term = UNKNOWN;
  private long updatedMs;
  private long committedThen;

  boolean isDue(long nowMs) {
    return term == UNKNOWN || nowMs - updatedMs >= UPDATE_INTERVAL_MS;
  }

  /** Takes a sample; returns the state with the times of each voter. */
  QuorumState update(QuorumState now, long nowMs) {
    if (now.term() != term) {
      caughtUpMs.clear();
      term = now.term();
      committedThen = now.committed();
    }
    List<Progress> voters = new ArrayList<>();
    for (Progress each : now.progress()) {
      voters.add(update(each, now, nowMs));
    }
    committedThen = now.committed();
    updatedMs = nowMs;
    return new QuorumState(now.leader(), now.term(), now.committed(), voters, now.observers());
  }

  private Progress update(Progress voter, QuorumState now, long nowMs) {
    if (voter.nodeId() == now.leader()) {
      return new Progress(voter.nodeId(), voter.lastEntry(), 0, 0);
    }
    if (voter.lastEntry() < 0) {
      return new Progress(voter.nodeId(), -1, -1, -1);
    }
    long heardMs = nowMs - voter.heardMsAgo();
    if (voter.lastEntry() >= now.committed()) {
      caughtUpMs.merge(voter.nodeId(), heardMs, Math::max);
    } else if (voter.lastEntry() >= committedThen && heardMs >= updatedMs) {
      caughtUpMs.merge(voter.nodeId(), updatedMs, Math::max);
    }
    Long caughtUp = caughtUpMs.get(voter.nodeId());
    return new Progress(
        voter.nodeId(),
        voter.lastEntry(),
        voter.heardMsAgo(),
        caughtUp == null ? -1 : nowMs - caughtUp);
  }
}
