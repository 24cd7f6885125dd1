package milena.metadata.decision;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import milena.common.Outcome;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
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
  private static final int DEGRADED_UNITS = 3;
  private static final int DEGRADED_UNITS_MAX = 200;
  private static final int PROBATION_UNITS = 100;
  private static final int STORED_PEERS_MAX = 3;

  private final ElectionRules rules;
  private final long unitMs;

  /** When each subject last had evidence against it, or entered its stage. */
  private final Map<Subject, Long> quietSinceMs = new HashMap<>();

  /**
   * @param unitMs see {@link Complaints#unitMs}
   */
  public DegradationDecisions(ElectionRules rules, long unitMs) {
    this.rules = rules;
    this.unitMs = unitMs;
  }

  /** Acts on the present findings. */
  public List<MetadataEvent> decide(
      ClusterImage image, List<Finding> findings, long nowMs, long wallMs) {
    Map<Subject, Degradation> present = all(image);
    quietSinceMs.keySet().retainAll(present.keySet());
    MetadataDelta delta = new MetadataDelta(image);
    findings.forEach(each -> quietSinceMs.put(each.subject(), nowMs));
    present.forEach((subject, each) -> recover(delta, subject, each, nowMs));
    findings.stream()
        .filter(Finding::isConfirmed)
        .forEach(each -> degrade(delta, each, findings, wallMs));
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

  private void recover(MetadataDelta delta, Subject subject, Degradation now, long nowMs) {
    long quietUnits = (nowMs - quietSinceMs.computeIfAbsent(subject, any -> nowMs)) / unitMs;
    double backoffUnits =
        Math.min(DEGRADED_UNITS * Math.pow(2, now.relapses()), DEGRADED_UNITS_MAX);
    if (now.stage() == Stage.DEGRADED && quietUnits >= backoffUnits) {
      quietSinceMs.put(subject, nowMs);
      put(delta, subject, now.onProbation());
    } else if (now.stage() == Stage.PROBATION && quietUnits >= PROBATION_UNITS) {
      put(delta, subject, Degradation.NONE);
    }
  }

  private void degrade(MetadataDelta delta, Finding finding, List<Finding> all, long wallMs) {
    Subject subject = finding.subject();
    Degradation before =
        Degradation.of(delta.image(), subject.broker())
            .getOrDefault(subject.directory(), Degradation.NONE);
    List<Integer> peers = finding.peers().stream().limit(STORED_PEERS_MAX).toList();
    if (!before.isInForce() && makeRoom(delta, subject.broker(), all)) {
      int relapses = before.stage() == Stage.PROBATION ? before.relapses() + 1 : 0;
      put(
          delta,
          subject,
          new Degradation(Stage.DEGRADED, finding.cause(), wallMs, relapses, peers));
    } else if (before.isInForce() && before.peers().isEmpty() && !peers.isEmpty()) {
      // Only the stored peers keep testing their links once it leads nothing.
      put(
          delta,
          subject,
          new Degradation(
              Stage.DEGRADED, finding.cause(), before.sinceMs(), before.relapses(), peers));
    }
  }

  /**
   * Returns whether this broker may be degraded, too. If not, one without present evidence against
   * it makes way: it has recovered, or was the wrong end of a bad link. Each does so only once, so
   * two brokers that fail in turn don't move leadership back and forth.
   */
  private boolean makeRoom(MetadataDelta delta, int broker, List<Finding> findings) {
    Map<Subject, Degradation> degraded = all(delta.image());
    degraded.values().removeIf(each -> each.stage() != Stage.DEGRADED);
    Set<Integer> brokers = new TreeSet<>(Set.of(broker));
    degraded.keySet().forEach(each -> brokers.add(each.broker()));
    if (isMinority(delta.image(), brokers.size())) {
      return true;
    }
    Set<Integer> cleared = new TreeSet<>(brokers);
    findings.forEach(each -> cleared.remove(each.subject().broker()));
    degraded.forEach(
        (subject, each) -> cleared.removeIf(id -> id == subject.broker() && each.relapses() > 0));
    if (cleared.isEmpty() || !isMinority(delta.image(), brokers.size() - 1)) {
      return false;
    }
    int released = cleared.iterator().next();
    degraded.keySet().removeIf(each -> each.broker() != released);
    degraded.forEach((subject, each) -> put(delta, subject, each.onProbation()));
    return true;
  }

  /** Whether so many brokers are fewer than half, and leave a running one. */
  static boolean isMinority(ClusterImage image, int brokers) {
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
