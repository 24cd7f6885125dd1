package milena.metadata.decision;

import static milena.metadata.Degradation.WHOLE_BROKER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import milena.common.StallTimer;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.Uuid;

/**
 * Keeps the evidence from the brokers' heartbeats in memory, and finds whom it points to. A {@link
 * Suspect} is confirmed when its stalls take a {@linkplain Complaints#unitMs unit} within two. A
 * single stall that is over never suffices, and nobody is confirmed while half of the brokers are
 * suspects. All times are monotonic.
 */
public final class Diagnosis {
  /** A broker that returns from its second fencing within this time is a suspect. */
  private static final int REFENCING_UNITS = 20;

  /**
   * @param directory or {@link Degradation#WHOLE_BROKER}
   */
  public record Subject(int broker, Uuid directory) {}

  /**
   * @param peers the brokers that can't replicate with it
   * @param isConfirmed whether the evidence suffices to degrade, and not only to delay a recovery
   */
  public record Finding(Subject subject, Cause cause, List<Integer> peers, boolean isConfirmed) {}

  /**
   * @param isWidespread whether too many brokers stall for any to be confirmed
   */
  public record Result(List<Finding> findings, boolean isWidespread) {}

  /** The evidence from one incarnation of a broker. */
  private static final class Report {
    final long epoch;
    final StallTimer metadata = new StallTimer();
    List<Uuid> fullDirectories = List.of();
    List<Symptom> symptoms = List.of();
    boolean wasActive;
    long refencingUntilMs = Long.MIN_VALUE;
    long refencedMs = Long.MIN_VALUE;

    Report(long epoch) {
      this.epoch = epoch;
    }
  }

  private final int controller;
  private final long unitMs;
  private final Map<Integer, Report> reports = new TreeMap<>();
  private Map<Integer, Long> suspectedSinceMs = Map.of();

  public Diagnosis(int controller, long unitMs) {
    this.controller = controller;
    this.unitMs = unitMs;
  }

  /** The cause of a broker's repeated stalls, if those of its disks and timers would confirm it. */
  public static Optional<Cause> ofOwnStalls(
      int broker, List<Complaints.Stall> stalls, long unitMs) {
    List<Symptom> symptoms =
        stalls.stream()
            .filter(each -> each.isProbe() || each.cause() == Cause.PAUSES)
            .map(each -> Symptom.of(broker, each, false, 0))
            .toList();
    return Suspect.among(symptoms, pastMaxMs(unitMs), (a, b) -> 0, List::isEmpty).stream()
        .filter(each -> each.stalledMs() >= unitMs)
        .map(Suspect::cause)
        .findFirst();
  }

  /** The most that counts of one stall that is over. */
  private static long pastMaxMs(long unitMs) {
    return 2 * unitMs / 3;
  }

  /** Records a heartbeat of a registered broker, before the controller acts on it. */
  public void heard(
      ClusterImage image, int id, long appliedSequence, Complaints complaints, long nowMs) {
    BrokerImage broker = image.brokers().get(id);
    Report report =
        reports.compute(
            id,
            (same, old) ->
                old != null && old.epoch == broker.epoch() ? old : new Report(broker.epoch()));
    if (report.wasActive && broker.fenced()) {
      report.refencedMs = nowMs < report.refencingUntilMs ? nowMs : Long.MIN_VALUE;
      report.refencingUntilMs = nowMs + REFENCING_UNITS * unitMs;
    }
    report.wasActive = broker.active();
    report.fullDirectories = complaints.fullDirectories();
    List<Symptom> symptoms = new ArrayList<>();
    complaints
        .stalls()
        .forEach(each -> symptoms.add(Symptom.of(id, each, each.lastsFor(0), nowMs)));
    long lostMs =
        report.refencedMs > nowMs - unitMs
            ? unitMs
            : report.metadata.stalledMs(appliedSequence, image.lastSequence(), nowMs);
    if (lostMs > 0) {
      symptoms.add(
          new Symptom(id, Cause.CONTROLLER, controller, WHOLE_BROKER, nowMs - lostMs, nowMs, true));
    }
    report.symptoms = symptoms;
  }

  public Result diagnose(ClusterImage image, long nowMs) {
    reports.entrySet().removeIf(each -> !image.hasBroker(each.getKey(), each.getValue().epoch));
    List<Finding> findings = new ArrayList<>();
    reports.forEach(
        (broker, report) -> {
          for (Uuid directory : report.fullDirectories) {
            findings.add(
                new Finding(new Subject(broker, directory), Cause.DISK_FULL, List.of(), true));
          }
        });
    // A broker that is fenced, starts or stops may explain stalls, but needs no degradation.
    Predicate<Suspect> isRelevant =
        each -> isActive(image, each.node()) || Degradation.affects(image, each.node());
    Predicate<List<Suspect>> areFew =
        found ->
            DegradationDecisions.isMinority(image, (int) found.stream().filter(isRelevant).count());
    List<Suspect> all = Suspect.among(symptoms(nowMs), pastMaxMs(unitMs), tieBreak(image), areFew);
    List<Suspect> suspects = all.stream().filter(isRelevant).toList();
    boolean mayConfirm = areFew.test(all);
    Map<Integer, Long> since = new HashMap<>();
    for (Suspect each : suspects) {
      if (each.stalledMs() >= unitMs / 2) {
        long sinceMs = suspectedSinceMs.getOrDefault(each.node(), nowMs);
        since.put(each.node(), sinceMs);
        // The wait lets the other brokers' heartbeats arrive.
        boolean isProven = each.stalledMs() >= unitMs && nowMs - sinceMs >= unitMs / 3;
        findings.addAll(findings(each, peers(each), isProven && mayConfirm));
      }
    }
    suspectedSinceMs = since;
    return new Result(
        findings, !mayConfirm && suspects.stream().anyMatch(each -> each.stalledMs() >= unitMs));
  }

  /**
   * The blame stays on a broker that is out of the write path already, also as a follower that is
   * new or far behind. Otherwise the leader gets it, because moving leadership helps even where the
   * ISR can't shrink.
   */
  private Comparator<Suspect> tieBreak(ClusterImage image) {
    Map<Integer, Set<Integer>> leadersOf = new HashMap<>();
    Predicate<Suspect> isOutOfSync =
        each ->
            each.cause() == Cause.NETWORK
                && each.accusers() == 0
                && Collections.disjoint(
                    each.counterparts(),
                    leadersOf.computeIfAbsent(each.node(), id -> leadersThatNeed(image, id)));
    return Comparator.comparing(
            (Suspect each) ->
                image.brokers().containsKey(each.node()) && !isActive(image, each.node()))
        .thenComparing(each -> Degradation.affects(image, each.node()))
        .thenComparing(isOutOfSync::test)
        .thenComparing(Suspect::accusers)
        .thenComparing(each -> each.node() != controller);
  }

  private static Set<Integer> leadersThatNeed(ClusterImage image, int follower) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(each -> each.isr().contains(follower) || each.elr().contains(follower))
        .map(PartitionImage::leader)
        .collect(Collectors.toSet());
  }

  private static boolean isActive(ClusterImage image, int node) {
    return image.brokers().containsKey(node) && image.brokers().get(node).active();
  }

  private List<Symptom> symptoms(long nowMs) {
    long windowMs = nowMs - 2 * unitMs;
    return reports.values().stream()
        .flatMap(report -> report.symptoms.stream())
        .filter(each -> each.toMs() > windowMs)
        .map(each -> each.since(windowMs))
        .toList();
  }

  private static List<Integer> peers(Suspect suspect) {
    return suspect.counterparts().stream()
        .filter(id -> suspect.cause() == Cause.NETWORK && id != suspect.node())
        .toList();
  }

  private static List<Finding> findings(Suspect suspect, List<Integer> peers, boolean isConfirmed) {
    return (suspect.cause() == Cause.DISK_SLOW ? suspect.directories() : List.of(WHOLE_BROKER))
        .stream()
            .map(
                each ->
                    new Finding(
                        new Subject(suspect.node(), each), suspect.cause(), peers, isConfirmed))
            .toList();
  }
}
