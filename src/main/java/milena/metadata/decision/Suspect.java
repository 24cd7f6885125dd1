package milena.metadata.decision;

import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.metadata.Complaints;
import milena.metadata.Degradation.Cause;
import org.apache.kafka.common.Uuid;

/**
 * Names a node that explains some of the cluster's stalls. {@link #among} is the pure function that
 * assigns the blame.
 *
 * @param stalledMs the time covered by the symptoms that blame it
 * @param directories the slow ones, if that is the cause
 * @param counterparts the nodes with which it has notable stalls; itself for its own
 * @param accusers how many of those can't fetch from it
 */
record Suspect(
    int node,
    Cause cause,
    long stalledMs,
    List<Uuid> directories,
    List<Integer> counterparts,
    long accusers) {

  /** Stalls are notable from this part of the worst node's. */
  private static final int NOTABLE_ONE_IN = 3;

  /**
   * Picks the likeliest culprit and sets its symptoms aside, until no notable ones remain. A broker
   * whose own disk or process stalls comes first, then the node with the most bad links, so a
   * broken accuser picks itself. Trouble that is everywhere gives many suspects.
   *
   * @param pastMaxMs as in {@link Symptom#stalledMs}
   * @param tieBreak puts the likelier end of a single bad link last
   * @param mayContinue tests the suspects so far
   */
  static List<Suspect> among(
      List<Symptom> symptoms,
      long pastMaxMs,
      Comparator<Suspect> tieBreak,
      Predicate<List<Suspect>> mayContinue) {
    Comparator<Suspect> likelihood =
        Comparator.comparing((Suspect each) -> each.cause.isOwn())
            .thenComparing(each -> each.counterparts.size())
            .thenComparing(tieBreak);
    long worstMs =
        all(symptoms, pastMaxMs, 0).stream().mapToLong(Suspect::stalledMs).max().orElse(0);
    long notableMs = Math.max(1, worstMs / NOTABLE_ONE_IN);
    List<Symptom> rest = new ArrayList<>(symptoms);
    List<Suspect> found = new ArrayList<>();
    while (mayContinue.test(found)) {
      Optional<Suspect> next =
          all(rest, pastMaxMs, notableMs).stream()
              .filter(each -> each.stalledMs >= notableMs || !each.counterparts.isEmpty())
              .max(likelihood);
      if (next.isEmpty()) {
        break;
      }
      rest.removeIf(each -> each.involves(next.get().node));
      next.filter(each -> each.stalledMs >= notableMs).ifPresent(found::add);
    }
    return found;
  }

  private static List<Suspect> all(List<Symptom> symptoms, long pastMaxMs, long notableMs) {
    Map<Integer, List<Symptom>> byNode = new TreeMap<>();
    for (Symptom each : symptoms) {
      byNode.computeIfAbsent(each.broker(), any -> new ArrayList<>()).add(each);
      if (each.peer() != Complaints.NO_PEER) {
        byNode.computeIfAbsent(each.peer(), any -> new ArrayList<>()).add(each);
      }
    }
    List<Suspect> all = new ArrayList<>();
    byNode.forEach((node, its) -> all.add(of(node, its, pastMaxMs, notableMs)));
    return all;
  }

  private static Suspect of(int node, List<Symptom> its, long pastMaxMs, long notableMs) {
    long stalledMs = Symptom.stalledMs(where(its, each -> each.blames(node)), pastMaxMs);
    long mainMs = Math.max(1, stalledMs / 2);
    List<Integer> counterparts =
        reaching(notableMs, its, each -> each.counterpartOf(node), pastMaxMs);
    List<Symptom> ofDisks = where(its, each -> each.cause() == Cause.DISK_SLOW);
    // A stall that is over still explains the fetches that outlast it, so it counts in full.
    List<Uuid> directories = reaching(mainMs, ofDisks, Symptom::directory, Long.MAX_VALUE);
    List<Cause> main = reaching(mainMs, its, Symptom::cause, Long.MAX_VALUE);
    // A pause makes the disks look slow, and both make the links look slow.
    Cause cause;
    if (main.contains(Cause.PAUSES)) {
      cause = Cause.PAUSES;
    } else if (!directories.isEmpty()) {
      cause = Cause.DISK_SLOW;
    } else {
      cause = main.equals(List.of(Cause.CONTROLLER)) ? Cause.CONTROLLER : Cause.NETWORK;
    }
    long accusers =
        where(its, each -> each.broker() != node && each.blames(node)).stream()
            .map(Symptom::broker)
            .filter(counterparts::contains)
            .distinct()
            .count();
    return new Suspect(node, cause, stalledMs, directories, counterparts, accusers);
  }

  private static List<Symptom> where(List<Symptom> symptoms, Predicate<Symptom> which) {
    return symptoms.stream().filter(which).toList();
  }

  /** The keys whose symptoms cover at least this time. */
  private static <K> List<K> reaching(
      long leastMs, List<Symptom> symptoms, Function<Symptom, K> key, long pastMaxMs) {
    Map<K, List<Symptom>> groups = symptoms.stream().collect(groupingBy(key));
    return groups.keySet().stream()
        .filter(each -> Symptom.stalledMs(groups.get(each), pastMaxMs) >= leastMs)
        .sorted()
        .toList();
  }
}
