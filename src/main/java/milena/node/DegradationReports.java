package milena.node;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.Amounts;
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
import milena.metadata.decision.Diagnosis;
import org.apache.kafka.common.Uuid;

/**
 * Reports the cluster's degraded brokers, and this broker's long or repeated stalls. Those are
 * reported even if no broker can be degraded for them. Not thread-safe.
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
    if (!Degradation.affects(image, problems.nodeId())) {
      Diagnosis.ofOwnStalls(problems.nodeId(), recent, unitMs).ifPresent(this::reportRepeated);
    }
    reported.forEach(
        (key, line) -> {
          if (!found.containsKey(key)) {
            problems.end(key, line);
          }
        });
    reported = found;
  }

  private void report(ClusterImage image, int broker, Uuid directory, Degradation degradation) {
    if (!degradation.isInForce()) {
      return;
    }
    String key = "degraded " + broker + " " + directory;
    boolean isDemoted = directory.equals(Degradation.DEMOTION);
    String subject =
        isDemoted || directory.equals(Degradation.WHOLE_BROKER)
            ? "Broker " + broker
            : "Log directory %s of broker %d".formatted(path(image, broker, directory), broker);
    String text =
        "%s has been %s since %s. Its replicas lead or stay in the ISR only where no others can. %s"
            .formatted(
                subject,
                isDemoted ? "demoted" : "degraded",
                Instant.ofEpochMilli(degradation.sinceMs()).truncatedTo(ChronoUnit.SECONDS),
                advice(broker, degradation));
    Problem problem = new Problem(isDemoted ? Kind.DEMOTED : Kind.DEGRADED, broker, text);
    if (isController || broker == problems.nodeId()) {
      problems.report(key, problem);
      found.put(key, subject + " may join the ISR again.");
    } else {
      problems.record(key, problem);
      found.put(key, null);
    }
  }

  private static String advice(int broker, Degradation degradation) {
    String evidence = evidence(broker, degradation.cause(), degradation.peers());
    return degradation.cause() == Cause.OPERATOR
        ? evidence
        : evidence + " It returns by itself when the fault has ended.";
  }

  private static String evidence(int broker, Cause cause, List<Integer> peers) {
    return switch (cause) {
      case DISK_FULL -> "Its disk was full: free some space.";
      case DISK_SLOW -> "Its writes stalled: check the disk.";
      case PAUSES ->
          "Its process was paused repeatedly: check its garbage collection, and the load of its machine.";
      case NETWORK ->
          "Replication between it and other brokers stalled%s: check the network."
              .formatted(peers.isEmpty() ? "" : " (" + Amounts.firstOf(peers) + ")");
      case CONTROLLER ->
          "It was fenced repeatedly, or got no metadata: check the network, its machine, and its log.";
      case OPERATOR -> "To end that, run 'milena cluster promote %d'.".formatted(broker);
    };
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

  private void reportRepeated(Cause cause) {
    int self = problems.nodeId();
    String text =
        "Broker %d delays writes, and is not degraded. %s"
            .formatted(self, evidence(self, cause, List.of()));
    problems.update("stalls", new Problem(Kind.OTHER, self, text));
    found.put("stalls", null);
  }

  private static String path(ClusterImage image, int broker, Uuid directory) {
    return new AnnouncedLogDirs(image, broker).pathOf(directory).orElse(directory.toString());
  }
}
