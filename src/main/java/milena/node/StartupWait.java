package milena.node;

import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.broker.raft.MetadataLog;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.BrokerConfig;

/**
 * Waits until the cluster has accepted a node, and reports what is missing: a node started before
 * the others would otherwise wait silently.
 */
final class StartupWait {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final String KEY = "start";

  private final BrokerConfig config;
  private final String remoting;
  private final MetadataLog log;
  private final Problems problems;
  private Problem reported;

  /**
   * @param remoting the host and port at which other nodes connect to this one
   */
  StartupWait(BrokerConfig config, String remoting, MetadataLog log, Problems problems) {
    this.config = config;
    this.remoting = remoting;
    this.log = log;
    this.problems = problems;
  }

  /**
   * A broker fails after {@code initial.broker.registration.timeout.ms}, as in Kafka. One that is
   * also a controller keeps waiting, since the other controllers wait for it. Both fail after
   * {@code server.max.startup.time.ms}.
   *
   * @throws TimeoutException if the time is over
   */
  <T> T await(CompletableFuture<T> started)
      throws InterruptedException, ExecutionException, TimeoutException {
    long began = System.nanoTime();
    long registration =
        config.isBroker() && !config.isController()
            ? config.liveness().registrationTimeoutMs()
            : Long.MAX_VALUE;
    Optional<Duration> limit =
        Optional.of(Math.min(registration, config.liveness().startMs()))
            .filter(most -> most < Long.MAX_VALUE)
            .map(Duration::ofMillis);
    while (true) {
      Duration waited = Duration.ofNanos(System.nanoTime() - began);
      Duration next =
          limit.map(l -> l.minus(waited)).filter(l -> l.compareTo(INTERVAL) < 0).orElse(INTERVAL);
      try {
        T up = started.get(next.toMillis(), TimeUnit.MILLISECONDS);
        problems.end(KEY, null);
        return up;
      } catch (TimeoutException e) {
        if (next != INTERVAL) {
          throw e;
        }
        report(limit);
      }
    }
  }

  /** Reports the wait, unless another component has reported a more specific reason. */
  private void report(Optional<Duration> limit) {
    String until = limit.map(l -> "gives up after " + l.toSeconds() + " s").orElse("keeps waiting");
    Problem waiting =
        new Problem(
            Problem.Kind.STARTING,
            config.nodeId(),
            "Node %d waits for %s. It %s.".formatted(config.nodeId(), what(config, log), until)
                + portAdvice(config, remoting));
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
