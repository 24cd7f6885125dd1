package milena.replication;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks the followers, advances the high watermark and proposes ISR changes, for one leader epoch.
 *
 * <p>The high watermark is the smallest log end of the {@linkplain InSyncReplicas#maximal in-sync
 * replicas}. It never goes back. It moves only while the committed ISR has at least {@code
 * min.insync.replicas} members, or all replicas: otherwise a record could be lost after a consumer
 * has seen it (KIP-966). It also waits for a follower that keeps up but is not in the ISR yet;
 * under many small writes that follower would never reach it.
 *
 * <p>The leader proposes to add a follower that has reached the high watermark and the start of
 * this leader epoch, and so has all records committed under earlier leaders. It proposes to remove
 * one that has not caught up for {@code replica.lag.time.max.ms}, or that is degraded. A follower
 * that has lagged must fetch more before it returns. One change at a time:
 *
 * <pre>
 *              propose                        onDecided: the controller's decision
 *   Committed ---------> PendingExpand/Shrink ---------------------------------> Committed
 *       ^                  |           ^   |
 *       +--- rejected -----+           +---+ result unknown: propose the same again, later
 *       (and no earlier request is pending)
 * </pre>
 *
 * <p>A rejection is final for its own request, because each request reaches at most one controller
 * once. An earlier request of the same partition epoch may still be accepted, by this controller or
 * the next.
 *
 * <p>This class is single-threaded, and the replica's actor owns it.
 */
public final class LeaderState {
  /** How long to wait for a response, and before proposing a rejected follower again. */
  static final long RETRY_MS = 1000;

  private static final long UNTIL_DECIDED = Long.MAX_VALUE;

  /**
   * The settings that matter here.
   *
   * @param minInSync {@code min.insync.replicas}
   * @param lagMaxMs {@code replica.lag.time.max.ms}
   */
  public record Limits(int minInSync, long lagMaxMs) {}

  private final int leaderEpoch;
  private final long epochStart;
  private final Followers followers;
  private Limits limits;
  private Set<Integer> replicas = Set.of();
  private InSyncReplicas inSync = new InSyncReplicas.Committed(Set.of());
  private boolean hasEligible;

  /** Leaves out the replicas that are being added, or a move would stop the writes for its copy. */
  private int replicationFactor;

  private int partitionEpoch;
  private int pendingRequests;
  private long retryAtMs;

  /** The leader's log end. */
  private long logEnd;

  private long safeEnd;
  private long highWatermark;

  /**
   * Begins a leader epoch, or continues it after the leader's log was closed and opened again.
   *
   * @param self the leader's broker id
   * @param safeEnd as in {@link #onOwnLog}
   * @param highWatermark the last known high watermark; the true one may be higher
   * @param before the last state in which this replica led, in any epoch; null for none. Within the
   *     same leader epoch, its proposals may still be accepted, so they stay pending
   */
  public LeaderState(
      int self,
      FollowerBrokers brokers,
      int leaderEpoch,
      ReplicaMembership members,
      Limits limits,
      long logEnd,
      long safeEnd,
      long highWatermark,
      long nowMs,
      LeaderState before) {
    if (highWatermark > logEnd) {
      throw new IllegalArgumentException(
          "The high watermark " + highWatermark + " is past the log's end " + logEnd);
    }
    this.leaderEpoch = leaderEpoch;
    this.epochStart = logEnd;
    this.followers = new Followers(self, brokers);
    this.logEnd = logEnd;
    this.safeEnd = safeEnd;
    this.highWatermark = highWatermark;
    this.limits = limits;
    apply(members, nowMs);
    if (before != null
        && before.leaderEpoch == leaderEpoch
        && before.partitionEpoch == partitionEpoch) {
      inSync = before.inSync;
      pendingRequests = before.pendingRequests;
      retryAtMs = before.retryAtMs;
    }
    advance(nowMs);
  }

  /**
   * Applies the controller's decision in the same leader epoch. Older decisions are ignored.
   *
   * @return whether the decision was new
   */
  public boolean onDecided(ReplicaMembership members, long nowMs) {
    if (members.partitionEpoch() <= partitionEpoch) {
      return false;
    }
    Set<Integer> before = inSync.committed();
    apply(members, nowMs);
    followers.onInSyncChanged(before, inSync.committed(), nowMs);
    advance(nowMs);
    return true;
  }

  private void apply(ReplicaMembership members, long nowMs) {
    partitionEpoch = members.partitionEpoch();
    replicas = Set.copyOf(members.replicas());
    inSync = new InSyncReplicas.Committed(Set.copyOf(members.inSync()));
    replicationFactor = replicas.size() - members.added();
    hasEligible = members.hasEligible();
    pendingRequests = 0;
    followers.setReplicas(replicas, nowMs);
  }

  public void onLimits(Limits changed, long nowMs) {
    limits = changed;
    advance(nowMs);
  }

  /**
   * Checks the time: the high watermark stops waiting for a follower that no longer keeps up.
   *
   * @return whether the high watermark has moved
   */
  public boolean onTime(long nowMs) {
    return advance(nowMs);
  }

  /**
   * The leader's own log has grown.
   *
   * @param end the log's end
   * @param safe the end of the part that is flushed as far as the topic's settings require
   */
  public void onOwnLog(long end, long safe, long nowMs) {
    if (end < logEnd || safe < safeEnd || safe > end) {
      throw new IllegalStateException(
          "A leader's log never shrinks: " + safeEnd + "/" + logEnd + " to " + safe + "/" + end);
    }
    if (end > logEnd) {
      followers.leaderGrew(logEnd, nowMs);
    }
    logEnd = end;
    safeEnd = safe;
    advance(nowMs);
  }

  /**
   * A follower has fetched from this offset in this leader epoch, so it has all records below it.
   *
   * @param brokerEpoch the follower's; fetches of earlier broker epochs are ignored
   * @return whether the high watermark has moved
   */
  public boolean onFollowerFetched(int follower, long brokerEpoch, long fetchOffset, long nowMs) {
    return followers.fetched(follower, brokerEpoch, fetchOffset, logEnd, nowMs) && advance(nowMs);
  }

  /**
   * Records the follower's log start, as its fetch reported it.
   *
   * @param brokerEpoch the follower's; fetches of earlier broker epochs are ignored
   */
  public void onFollowerLogStart(int follower, long brokerEpoch, long logStart) {
    followers.onLogStart(follower, brokerEpoch, logStart);
  }

  /**
   * The lowest log start among the replicas whose broker is alive, in the ISR or not; -1 while one
   * of them has not reported it.
   *
   * @param ownLogStart the leader's own log start
   */
  public long lowWatermark(long ownLogStart) {
    return Math.min(ownLogStart, followers.lowest(FollowerProgress::logStart));
  }

  /** The same among the ISR. */
  public long inSyncLogStart(long ownLogStart) {
    return Math.min(
        ownLogStart, followers.lowest(FollowerProgress::logStart, inSync.maximal()::contains));
  }

  /** The smallest log end among the followers whose broker is alive; -1 while one is unknown. */
  public long replicatedTo() {
    return followers.lowest(FollowerProgress::end);
  }

  /**
   * The end of the records that the whole ISR has. Below {@code min.insync.replicas}, that may be
   * past the high watermark, and may go back when a follower joins.
   */
  public long replicatedEnd(long nowMs) {
    return hasEnoughInSync() ? highWatermark : Math.max(highWatermark, smallestEnd(nowMs));
  }

  private long smallestEnd(long nowMs) {
    return Math.min(safeEnd, followers.smallestEnd(inSync.maximal(), limits.lagMaxMs(), nowMs));
  }

  private boolean advance(long nowMs) {
    if (!hasEnoughInSync()) {
      return false;
    }
    long smallest = smallestEnd(nowMs);
    if (smallest <= highWatermark) {
      return false;
    }
    highWatermark = smallest;
    return true;
  }

  /**
   * The ISR change to request from the controller now, if any; it counts as pending from then on.
   * Call it after each fetch of a follower outside the ISR, and periodically.
   */
  public Optional<InSyncProposal> propose(long nowMs) {
    if (!inSync.isPending()) {
      Set<Integer> lagging =
          followers.lagging(inSync.committed(), logEnd, limits.lagMaxMs(), nowMs);
      Set<Integer> leaving = lagging.isEmpty() ? followers.excluded(inSync.committed()) : lagging;
      Optional<Integer> joining =
          followers.joining(inSync.committed(), Math.max(highWatermark, epochStart), nowMs);
      if (leaving.isEmpty() && joining.isEmpty()) {
        return Optional.empty();
      }
      if (leaving.isEmpty()) {
        int follower = joining.get();
        inSync =
            new InSyncReplicas.PendingExpand(
                inSync.committed(), follower, followers.brokerEpoch(follower), false);
      } else {
        followers.onRemovedForLag(lagging);
        inSync = new InSyncReplicas.PendingShrink(inSync.committed(), leaving);
      }
      pendingRequests = 0;
    } else if (nowMs < retryAtMs) {
      return Optional.empty();
    }
    pendingRequests++;
    retryAtMs = nowMs + RETRY_MS;
    return Optional.of(new InSyncProposal(leaderEpoch, partitionEpoch, wanted()));
  }

  private SortedMap<Integer, Long> wanted() {
    SortedMap<Integer, Long> wanted = new TreeMap<>();
    for (int replica : inSync.wanted()) {
      wanted.put(
          replica,
          inSync instanceof InSyncReplicas.PendingExpand expand && expand.added() == replica
              ? expand.brokerEpoch()
              : InSyncProposal.UNCHECKED);
    }
    return wanted;
  }

  /**
   * The controller rejected a proposal, or its result is unknown.
   *
   * @param proposedAt the proposal's partition epoch
   */
  public void onRejected(int proposedAt, Errors error, long nowMs) {
    if (!inSync.isPending() || proposedAt != partitionEpoch) {
      return; // a later decision has replaced it
    }
    switch (error) {
      case INELIGIBLE_REPLICA, OPERATION_NOT_ATTEMPTED, INVALID_REQUEST -> giveUp(nowMs);
      // A deposed controller may not know this broker epoch or topic, and no decision follows.
      default -> retryAtMs = nowMs + RETRY_MS;
    }
  }

  /** The controller accepted the proposal; its decision will follow. */
  public void onAccepted(int proposedAt) {
    if (inSync.isPending() && proposedAt == partitionEpoch) {
      retryAtMs = UNTIL_DECIDED;
    }
  }

  private void giveUp(long nowMs) {
    if (inSync instanceof InSyncReplicas.PendingExpand expand) {
      followers.refusedUntil(expand.added(), nowMs + RETRY_MS);
      if (pendingRequests > 1) {
        // An unanswered request may still be accepted: the follower counts until that is ruled out.
        retryAtMs = expand.withdrawn() ? nowMs + RETRY_MS : nowMs;
        inSync = expand.toWithdrawn();
        return;
      }
    }
    inSync = new InSyncReplicas.Committed(inSync.committed());
  }

  /**
   * Whether there is nothing to check periodically, as long as the replicas outside the ISR are
   * down.
   */
  public boolean isQuiet() {
    return !inSync.isPending()
        && highWatermark == logEnd
        && followers.haveAll(inSync.committed(), logEnd);
  }

  /**
   * Whether the ISR is large enough to accept an acks=all append. While there are eligible
   * replicas, the controller relies on it being too small, whatever this broker's own setting is.
   */
  public boolean hasEnoughInSync() {
    return !hasEligible
        && inSync.committed().size() >= Math.min(limits.minInSync(), replicationFactor);
  }

  /** How far the followers are, by ascending id. */
  public List<FollowerPosition> followers(long nowMs) {
    return followers.positions(nowMs);
  }

  public long highWatermark() {
    return highWatermark;
  }

  public InSyncReplicas inSync() {
    return inSync;
  }

  public int leaderEpoch() {
    return leaderEpoch;
  }

  public int partitionEpoch() {
    return partitionEpoch;
  }

  @Override
  public String toString() {
    return "LeaderState(epoch %d, partition epoch %d, %s, end %d, high watermark %d)"
        .formatted(leaderEpoch, partitionEpoch, inSync, logEnd, highWatermark);
  }
}
