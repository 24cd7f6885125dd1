package milena.broker.raft;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import milena.common.StallTimer;
import org.apache.kafka.common.utils.Time;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a voter's disk hangs. Ratis commits only what the leader has fsynced, but keeps
 * sending heartbeats, so such a leader would never be replaced. Each call takes a sample, without
 * I/O. Thread-safe, because Ratis's threads call it before each request.
 */
final class VoterProgress {
  private static final Logger LOG = LoggerFactory.getLogger(VoterProgress.class);

  /** With fewer voters, the others can't elect a leader without this one. */
  private static final int REPLACEABLE_VOTERS_MIN = 3;

  private static final long TIMEOUT_MIN_MS = 2_500;

  private final long timeoutMs;
  private final StallTimer flush = new StallTimer();
  private final StallTimer apply = new StallTimer();
  private final AtomicBoolean isYielding = new AtomicBoolean();
  private final AtomicLong nominatedTerm = new AtomicLong();
  private volatile RaftServer.Division division;

  VoterProgress(RaftSettings settings) {
    // A new segment or snapshot takes several fsyncs without visible progress.
    timeoutMs = Math.max(TIMEOUT_MIN_MS, settings.electionTimeoutMs() * 5L / 2);
  }

  void watch(RaftServer.Division started) {
    division = started;
  }

  /** See {@link MetadataLog#stalledMs}. */
  long stalledMs() {
    if (division == null) {
      return 0;
    }
    try {
      long stalledMs = sample(division.getRaftLog(), division.getInfo());
      return stalledMs < timeoutMs ? 0 : stalledMs;
    } catch (IllegalStateException closed) {
      return 0;
    }
  }

  private long sample(RaftLog log, DivisionInfo info) {
    long lastIndex = log.getNextIndex() - 1;
    synchronized (this) {
      long nowMs = Time.SYSTEM.hiResClockMs();
      return Math.max(
          flush.stalledMs(log.getFlushIndex(), lastIndex, nowMs),
          apply.stalledMs(info.getLastAppliedIndex(), log.getLastCommittedIndex(), nowMs));
    }
  }

  /** Whether this voter is stalled, and the others can continue without it. */
  boolean mustYield() {
    boolean yields =
        stalledMs() > 0
            && division.getRaftConf().getCurrentPeers().size() >= REPLACEABLE_VOTERS_MIN;
    if (!isYielding.getAndSet(yields) && yields) {
      LOG.info("The metadata log is stalled, so this voter won't lead until its disk responds");
    }
    return yields;
  }

  /**
   * Wraps the transport so that this voter sends no heartbeats or vote requests while it must
   * yield.
   */
  RaftRpc.Transport guard(RaftRpc.Transport transport) {
    return (peer, kind, request) -> {
      if (mustYield()) {
        nominate(peer, transport);
        throw new IOException("This voter's metadata log makes no progress");
      }
      return transport.call(peer, kind, request);
    };
  }

  /**
   * Starts an election on one follower, which saves its timeout and a split vote. A new leader
   * doesn't, because its first write takes the most fsyncs: on slow disks, leadership would go
   * round in circles.
   */
  private void nominate(String peer, RaftRpc.Transport transport) throws IOException {
    long term = division.getInfo().getCurrentTerm();
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    if (last != null
        && division.getInfo().isLeaderReady()
        && nominatedTerm.getAndSet(term) != term) {
      StartLeaderElectionRequestProto request =
          StartLeaderElectionRequestProto.newBuilder()
              .setServerRequest(
                  EarlyElections.requestBy(division.getId(), division.getRaftServer()).toBuilder()
                      .setReplyId(RaftPeerId.valueOf(peer).toByteString()))
              .setLeaderLastEntry(last.toProto())
              .build();
      transport.call(peer, RaftRpc.Kind.START_LEADER_ELECTION, request.toByteArray());
    }
  }
}
