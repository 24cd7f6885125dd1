package milena.node;

import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.broker.raft.MetadataLog;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.MemberNode;
import org.apache.kafka.common.utils.Time;

/**
 * Waits until the cluster has accepted a node, and reports what is missing: a node started before
 * the others would otherwise wait silently.
 */
final class StartupWait {
  private static final long CHECK_INTERVAL_MS = 1_000;
  private static final int CHECKS_PER_REPORT = 10;
  private static final String KEY = "start";

  private final BrokerConfig config;
  private final MemberNode run;
  private final MetadataLog log;
  private final Problems problems;
  private Problem reported;

  /**
   * @param run this run, before it has joined
   */
  StartupWait(BrokerConfig config, MemberNode run, MetadataLog log, Problems problems) {
    this.config = config;
    this.run = run;
    this.log = log;
    this.problems = problems;
  }

  /**
   * A broker fails after {@code initial.broker.registration.timeout.ms}, as in Kafka, not counting
   * its wait for a silent member. One that is also a controller keeps waiting, since the other
   * controllers wait for it. Both fail after {@code server.max.startup.time.ms}.
   *
   * @throws TimeoutException if the time is over
   */
  <T> T await(CompletableFuture<T> started)
      throws InterruptedException, ExecutionException, TimeoutException {
    long registrationMs =
        config.isBroker() && !config.isController()
            ? config.liveness().registrationTimeoutMs()
            : Long.MAX_VALUE;
    long startMs = config.liveness().startMs();
    long beganMs = Time.SYSTEM.hiResClockMs();
    long waitedMs = 0;
    long joiningMs = 0;
    for (int checks = 1; ; checks++) {
      long leftMs = Math.min(registrationMs - (waitedMs - joiningMs), startMs - waitedMs);
      try {
        T up = started.get(Math.min(leftMs, CHECK_INTERVAL_MS), TimeUnit.MILLISECONDS);
        problems.end(KEY, null);
        return up;
      } catch (TimeoutException e) {
        if (leftMs <= 0) {
          throw e;
        }
      }
      long stepMs = Time.SYSTEM.hiResClockMs() - beganMs - waitedMs;
      waitedMs += stepMs;
      joiningMs += isJoining() ? stepMs : 0;
      if (checks % CHECKS_PER_REPORT == 0) {
        report(Math.min(registrationMs, startMs));
      }
    }
  }

  /** Whether the controller has accepted this run, which now waits for the other members. */
  private boolean isJoining() {
    MemberNode known = log.image().membership().nodes().get(run.id());
    return run.equals(known);
  }

  /** Reports the wait, unless another component has reported a more specific reason. */
  private void report(long limitMs) {
    String until =
        limitMs < Long.MAX_VALUE ? "gives up after " + limitMs / 1000 + " s" : "keeps waiting";
    Problem waiting =
        new Problem(
            Problem.Kind.STARTING,
            config.nodeId(),
            "Node %d waits for %s. It %s.".formatted(config.nodeId(), what(config, log), until)
                + portAdvice(config, new Address(run.host(), run.port()).toString()));
    boolean isExplained =
        problems.own().stream()
            .anyMatch(each -> each.kind() == Problem.Kind.STARTING && !each.equals(reported));
    if (isExplained) {
      problems.end(KEY, null);
    } else {
      reported = waiting;
      problems.report(KEY, waiting);
    }
  }

  /** Follows "waits for". */
  static String what(BrokerConfig config, MetadataLog log) {
    int leader = log.quorum().leader();
    return leader < 0
        ? "a leader of the metadata log: a majority of the controllers %s must run and be reachable, and all of them for a new cluster. If they run, they may be slow"
                .formatted(controllers(config))
            + recoveryAdvice(log)
        : "the controller, node %d, to accept it".formatted(leader);
  }

  /** Once a voter has a log, the voters in that log count, whatever its settings list. */
  private static String recoveryAdvice(MetadataLog log) {
    return log.quorum().term() <= 0 || log.voters().size() < 2
        ? ""
        : ". The metadata log has the voters %s. If a majority of those is permanently lost, stop all nodes and run 'milena recover'"
            .formatted(new TreeSet<>(log.voters().keySet()));
  }

  /** A broker can't tell a blocked port from silent controllers, since all responses use it. */
  static String portAdvice(BrokerConfig config, String remoting) {
    return config.isController()
        ? ""
        : " All other nodes must also be able to connect to this broker at %s (milena.remote.port)."
            .formatted(remoting);
  }

  /** Describes the last steps of a start, after the metadata log has found its leader. */
  static String withController(int leader, ActorSystem<?> system) {
    return Cluster.get(system).selfMember().status() == MemberStatus.up()
        ? "It was waiting for its logs to load, and for the controller, node %d, to unfence it."
            .formatted(leader)
        : "It was waiting for the controller, node %d, and the other nodes to let it join."
            .formatted(leader);
  }

  private static String controllers(BrokerConfig config) {
    String voters = config.layers().text("controller.quorum.voters");
    return voters.isEmpty() ? config.layers().text("controller.quorum.bootstrap.servers") : voters;
  }
}
