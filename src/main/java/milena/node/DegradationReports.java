package milena.node;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.Problems;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.Complaints.Stall;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.Degradation.Stage;
import org.apache.kafka.common.Uuid;

/**
 * Reports the cluster's degraded brokers, and this broker's lasting stalls, which need no
 * controller to be seen. Not thread-safe.
 */
final class DegradationReports {
  private final Problems problems;
  private final boolean isController;

  /** The log line for the end of each reported problem, by its key; null for none. */
  private Map<String, String> reported = Map.of();

  private Map<String, String> found;

  DegradationReports(Problems problems, boolean isController) {
    this.problems = problems;
    this.isController = isController;
  }

  /**
   * @param recent the stalls of the last two {@linkplain Complaints#unitMs units}
   */
  void check(ClusterImage image, List<Stall> recent, long unitMs) {
    found = new HashMap<>();
    for (int broker : image.brokers().keySet()) {
      Degradation.of(image, broker)
          .forEach((directory, each) -> report(image, broker, directory, each));
    }
    // By then, a peer that is silent to all has been fenced.
    List<Stall> stalls = recent.stream().filter(each -> each.lastsFor(4 * unitMs / 3)).toList();
    // A hung disk also stalls the fetches.
    List<Stall> ofDisks = stalls.stream().filter(each -> each.cause() == Cause.DISK_SLOW).toList();
    (ofDisks.isEmpty() ? stalls : ofDisks).forEach(each -> report(image, each));
    reported.forEach(
        (key, line) -> {
          if (!found.containsKey(key)) {
            problems.end(key, line);
          }
        });
    reported = found;
  }

  private void report(ClusterImage image, int broker, Uuid directory, Degradation degradation) {
    String key = "degraded " + broker + " " + directory;
    String subject =
        directory.equals(Degradation.DEMOTION) || directory.equals(Degradation.WHOLE_BROKER)
            ? "Broker " + broker
            : "Log directory %s of broker %d".formatted(path(image, broker, directory), broker);
    Problem problem = problem(broker, subject, degradation);
    if (isController || broker == problems.nodeId()) {
      problems.report(key, problem);
      found.put(key, subject + " may lead again.");
    } else {
      problems.record(key, problem);
      found.put(key, null);
    }
  }

  private static Problem problem(int broker, String subject, Degradation degradation) {
    String advice = degradation.cause().advice(broker, degradation.peers());
    if (degradation.stage() == Stage.PROBATION) {
      String text =
          "%s is on probation until %s: it may join the ISR, but leads again only then. %s";
      long endMs = degradation.sinceMs() + degradation.probationMs();
      return new Problem(Kind.PROBATION, broker, text.formatted(subject, time(endMs), advice));
    }
    Kind kind = degradation.stage() == Stage.DEMOTED ? Kind.DEMOTED : Kind.DEGRADED;
    String text =
        "%s has been %s since %s. Its replicas lead or stay in the ISR only where no others can. %s"
            .formatted(subject, kind.title(), time(degradation.sinceMs()), advice);
    return new Problem(
        kind,
        broker,
        kind == Kind.DEMOTED ? text : text + " It returns by itself when the fault has ended.");
  }

  private static Instant time(long wallMs) {
    return Instant.ofEpochMilli(wallMs).truncatedTo(ChronoUnit.SECONDS);
  }

  private void report(ClusterImage image, Stall stall) {
    int self = problems.nodeId();
    BrokerImage peer = image.brokers().get(stall.peer());
    if (stall.cause() == Cause.DISK_SLOW) {
      String path = path(image, self, stall.directory());
      String text =
          "Log directory %s of broker %d doesn't respond. Check whether its disk hangs."
              .formatted(path, self);
      problems.report("hung " + path, new Problem(Kind.DISK_FAILED, self, text));
      found.put("hung " + path, "Log directory %s responds again.".formatted(path));
    } else if (peer != null
        && peer.active()
        && !problems.isDown(peer.id())
        && !Degradation.affects(image, peer.id())
        && !Degradation.affects(image, self)) {
      String text =
          "Broker %d gets no response from broker %d, and replicates nothing from it. Check both, and the network between them."
              .formatted(self, peer.id());
      problems.report("silent " + peer.id(), new Problem(Kind.NO_LINK, peer.id(), text));
      found.put("silent " + peer.id(), null);
    }
  }

  private static String path(ClusterImage image, int broker, Uuid directory) {
    return new AnnouncedLogDirs(image, broker).pathOf(directory).orElse(directory.toString());
  }
}
