package milena.metadata.decision;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import milena.common.Outcome;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.Degradation.Stage;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.Diagnosis.Finding;
import milena.metadata.decision.Diagnosis.Subject;
import milena.metadata.election.Election;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves brokers and log directories through the stages of a {@link Degradation}. The times without
 * evidence are kept in memory, so a new controller starts them again.
 */
public final class DegradationDecisions {
  /** The time without evidence after which a first degradation ends. */
  public static final long RECOVERY_MS = 9_000;

  /** A degradation counts as a relapse for this long after the last probation began. */
  private static final long RELAPSE_MS = 600_000;

  private static final int STORED_PEERS_MAX = 3;

  private final ElectionRules rules;
  private final long recoveryMs;

  /** When each subject last had evidence against it. */
  private final Map<Subject, Long> quietSinceMs = new HashMap<>();

  private final Map<Subject, Degradation> probations = new HashMap<>();

  public DegradationDecisions(ElectionRules rules, long recoveryMs) {
    this.rules = rules;
    this.recoveryMs = recoveryMs;
  }

  /** Acts on the present findings. A full disk is certain, however many brokers stall. */
  public List<MetadataEvent> decide(
      ClusterImage image, Diagnosis.Result found, long nowMs, long wallMs) {
    Map<Subject, Degradation> present = all(image);
    quietSinceMs.keySet().retainAll(present.keySet());
    probations.values().removeIf(each -> wallMs - each.sinceMs() >= RELAPSE_MS);
    MetadataDelta delta = new MetadataDelta(image);
    found.findings().forEach(each -> quietSinceMs.put(each.subject(), nowMs));
    present.forEach((subject, each) -> recover(delta, subject, each, nowMs, wallMs));
    for (Finding each : found.findings()) {
      if (each.isConfirmed() && (!found.isWidespread() || each.cause() == Cause.DISK_FULL)) {
        clearOtherEnds(delta, each, found.findings());
        degrade(delta, each, wallMs);
      }
    }
    return delta.events();
  }

  /** Ends all degradations but the operator's. */
  public List<MetadataEvent> endAutomatic(ClusterImage image) {
    return end(image, (subject, each) -> each.stage() != Stage.DEMOTED);
  }

  /** Demotes a broker at the operator's request, or ends all its degradations. */
  public Proposal<Outcome> demote(ClusterImage image, int broker, boolean isDemoted, long wallMs) {
    if (!image.brokers().containsKey(broker)) {
      return Proposal.reply(
          Outcome.of(Errors.BROKER_ID_NOT_REGISTERED, "There is no broker " + broker + "."));
    } else if (!isDemoted) {
      probations.keySet().removeIf(subject -> subject.broker() == broker);
      return new Proposal<>(
          end(image, (subject, each) -> subject.broker() == broker), Outcome.SUCCESS);
    } else if (image.brokers().values().stream()
        .noneMatch(each -> each.id() != broker && each.active() && !isDemoted(image, each.id()))) {
      return Proposal.reply(
          Outcome.of(Errors.INVALID_REQUEST, "All other brokers are down or demoted."));
    }
    MetadataDelta delta = new MetadataDelta(image);
    if (!isDemoted(image, broker)) {
      put(
          delta,
          new Subject(broker, Degradation.DEMOTION),
          new Degradation(Stage.DEMOTED, Cause.OPERATOR, wallMs, 0, List.of()));
    }
    return delta.propose(Outcome.SUCCESS);
  }

  private static boolean isDemoted(ClusterImage image, int broker) {
    return Degradation.of(image, broker).containsKey(Degradation.DEMOTION);
  }

  private static Map<Subject, Degradation> all(ClusterImage image) {
    Map<Subject, Degradation> all = new LinkedHashMap<>();
    for (int broker : image.brokers().keySet()) {
      Degradation.of(image, broker).entrySet().stream()
          .sorted(Map.Entry.comparingByKey())
          .forEach(each -> all.put(new Subject(broker, each.getKey()), each.getValue()));
    }
    return all;
  }

  private List<MetadataEvent> end(ClusterImage image, BiPredicate<Subject, Degradation> which) {
    MetadataDelta delta = new MetadataDelta(image);
    all(image)
        .forEach(
            (subject, each) -> {
              if (which.test(subject, each)) {
                put(delta, subject, Degradation.NONE);
              }
            });
    return delta.events();
  }

  private void recover(
      MetadataDelta delta, Subject subject, Degradation now, long nowMs, long wallMs) {
    int broker = subject.broker();
    if (delta.image().brokers().get(broker).fenced()
        && delta.image().membership().nodes().containsKey(broker)) {
      quietSinceMs.put(subject, nowMs); // it runs, but has no evidence to give
    }
    long quietMs = nowMs - quietSinceMs.computeIfAbsent(subject, any -> nowMs);
    if (now.stage() == Stage.DEGRADED && quietMs >= recoveryMs * now.backoff()) {
      put(delta, subject, now.onProbation(wallMs));
    } else if (now.stage() == Stage.PROBATION) {
      probations.put(subject, now);
      if (Math.abs(wallMs - now.sinceMs()) >= now.probationMs()) {
        put(delta, subject, Degradation.NONE);
      }
    }
  }

  /** A broker that was the wrong end of a link needs no probation. */
  private void clearOtherEnds(MetadataDelta delta, Finding culprit, List<Finding> findings) {
    for (int peer : culprit.peers()) {
      Subject subject = new Subject(peer, Degradation.WHOLE_BROKER);
      if (of(delta.image(), subject).peers().equals(List.of(culprit.subject().broker()))
          && findings.stream().noneMatch(each -> each.subject().equals(subject))) {
        put(delta, subject, Degradation.NONE);
      }
    }
  }

  private void degrade(MetadataDelta delta, Finding finding, long wallMs) {
    Subject subject = finding.subject();
    Degradation before = of(delta.image(), subject);
    List<Integer> peers = finding.peers().stream().limit(STORED_PEERS_MAX).toList();
    if (before.isInForce() && before.cause() != finding.cause()) {
      put(
          delta,
          subject,
          new Degradation(
              Stage.DEGRADED, finding.cause(), before.sinceMs(), before.relapses(), peers));
    } else if (!before.isInForce() && hasRoomFor(delta.image(), subject.broker())) {
      int relapses = probations.containsKey(subject) ? probations.get(subject).relapses() + 1 : 0;
      put(
          delta,
          subject,
          new Degradation(Stage.DEGRADED, finding.cause(), wallMs, relapses, peers));
    }
  }

  public static Degradation of(ClusterImage image, Subject subject) {
    return Degradation.of(image, subject.broker())
        .getOrDefault(subject.directory(), Degradation.NONE);
  }

  /** A broker that doesn't run takes no place among the degraded ones. */
  private static boolean hasRoomFor(ClusterImage image, int broker) {
    long others =
        image.brokers().values().stream()
            .filter(each -> each.id() != broker && each.active())
            .filter(each -> Degradation.worstOf(image, each.id()).stage() == Stage.DEGRADED)
            .count();
    return isMinority(image, others + 1);
  }

  /** Whether so many brokers are fewer than half, and leave a running one. */
  static boolean isMinority(ClusterImage image, long brokers) {
    return 2 * brokers < image.brokers().size()
        && brokers < image.brokers().values().stream().filter(BrokerImage::active).count();
  }

  private void put(MetadataDelta delta, Subject subject, Degradation next) {
    Map<Uuid, Degradation> all = new HashMap<>(Degradation.of(delta.image(), subject.broker()));
    all.put(subject.directory(), next);
    all.values().remove(Degradation.NONE);
    delta.replaceDegradations(subject.broker(), all);
    new PartitionSweep(rules, delta).onBroker(subject.broker(), Election::withoutDegraded);
  }
}
