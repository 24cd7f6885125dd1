package milena.broker.raft;

import java.util.function.LongSupplier;
import milena.broker.raft.QuorumState.Progress;
import milena.metrics.Distribution;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.RecentQuantiles;
import milena.metrics.RecentRate;
import milena.metrics.Samples;

/** Registers this node's metrics of the metadata quorum. */
public final class QuorumGauges implements Metrics.Source {
  private static final double MICROS_PER_MS = 1000;

  private static final Family LEADER = gauge("current-leader", "Id of the leader; -1 if unknown.");
  private static final Family EPOCH = gauge("current-epoch", "The quorum's term.");
  private static final Family STATE =
      Family.state(
          "kafka_server_raftmetrics_current_state",
          "kafka.server",
          "raft-metrics",
          "current-state",
          "1 for this node's state.");
  private static final Family HIGH_WATERMARK =
      gauge("high-watermark", "Committed entries of the log.");
  private static final Family LOG_END = gauge("log-end-offset", "Entries in this node's log.");

  private static final Family VOTE =
      gauge("current-vote", "The node that this one has voted for in this term; -1 for none.");
  private static final Family COMMIT_LATENCY =
      gauge("commit-latency-avg", "Average time of this node's recent commits, in ms.");

  private static final Family APPENDED =
      gauge("append-records-rate", "Metadata events a second, on the leader.");
  private static final Family FETCHED =
      gauge("fetch-records-rate", "Metadata events a second, on the other nodes.");

  private final int nodeId;
  private final MetadataLog log;
  private final LongSupplier clockMs;
  private final RecentRate events;
  private final RecentQuantiles commitTimes;

  /**
   * @param commitTimes the commit latencies of this node's controllers, in microseconds
   */
  public QuorumGauges(int nodeId, MetadataLog log, LongSupplier clockMs, Distribution commitTimes) {
    this.commitTimes = new RecentQuantiles(MICROS_PER_MS, commitTimes);
    this.nodeId = nodeId;
    this.log = log;
    this.clockMs = clockMs;
    this.events = new RecentRate(log.image().lastSequence(), clockMs.getAsLong());
  }

  private static Family gauge(String name, String help) {
    return Family.attribute(
        Kind.GAUGE,
        "kafka_server_raftmetrics_" + name.replace('-', '_'),
        "kafka.server",
        "raft-metrics",
        name,
        help);
  }

  @Override
  public void read(Samples samples) {
    QuorumState quorum = log.quorum();
    samples.add(LEADER, quorum.leader());
    samples.add(EPOCH, quorum.term());
    samples.add(VOTE, log.votedFor());
    samples.add(COMMIT_LATENCY, commitTimes.read(clockMs.getAsLong()).mean());
    samples.add(HIGH_WATERMARK, quorum.committed() + 1);
    boolean votes = false;
    for (Progress node : quorum.progress()) {
      if (node.nodeId() == nodeId) {
        votes = true;
        samples.add(LOG_END, node.lastEntry() + 1);
      }
    }
    samples.add(STATE, 1, state(quorum.leader(), votes));
    double rate = events.perSecond(log.image().lastSequence(), clockMs.getAsLong());
    boolean leads = quorum.leader() == nodeId;
    samples.add(APPENDED, leads ? rate : 0);
    samples.add(FETCHED, leads ? 0 : rate);
  }

  private String state(int leader, boolean votes) {
    if (leader == nodeId) {
      return "leader";
    }
    return leader < 0 ? "unattached" : votes ? "follower" : "observer";
  }
}
