package milena.broker.membership;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import milena.broker.membership.VoterAdmission.Standing;
import milena.metadata.VoterLog;

/**
 * Decides whether a voter with an empty directory belongs to a new cluster. It does if all voters
 * report within a second that they have no data. A majority isn't enough: of three voters, one may
 * have all committed entries while another has lost its directory and the third never started.
 */
final class ClusterBootstrap {
  private static final long FRESH_NANOS = 1_000_000_000L;

  private final List<Integer> others;
  private final Map<Integer, Report> reports = new HashMap<>();

  private record Report(Standing standing, long atNanos) {}

  /**
   * @param others all other voters
   */
  ClusterBootstrap(List<Integer> others) {
    this.others = List.copyOf(others);
  }

  void add(Standing standing, long nowNanos) {
    if (others.contains(standing.nodeId())) {
      reports.put(standing.nodeId(), new Report(standing, nowNanos));
    }
  }

  /** Whether all others have nothing, so that all may vote. */
  boolean isNew(long nowNanos) {
    return reporting(nowNanos, Standing::knowsNothing).size() == others.size();
  }

  /** The logs of all others, if each has described its log and none knows a leader. */
  Optional<List<VoterLog>> logs(long nowNanos) {
    return reporting(nowNanos, each -> each.log() != null && each.leader() < 0).equals(others)
        ? Optional.of(others.stream().map(id -> reports.get(id).standing().log()).toList())
        : Optional.empty();
  }

  /** The leader that another voter knows. */
  OptionalInt leader(long nowNanos) {
    return fresh(nowNanos).values().stream()
        .mapToInt(each -> each.standing().leader())
        .filter(leader -> leader >= 0)
        .findFirst();
  }

  /** The voters without a recent report. */
  List<Integer> silent(long nowNanos) {
    Map<Integer, Report> fresh = fresh(nowNanos);
    return others.stream().filter(id -> !fresh.containsKey(id)).toList();
  }

  /** The voters that have data of a cluster. */
  List<Integer> knowing(long nowNanos) {
    return reporting(nowNanos, standing -> !standing.knowsNothing());
  }

  private List<Integer> reporting(long nowNanos, Predicate<Standing> condition) {
    Map<Integer, Report> fresh = fresh(nowNanos);
    return others.stream()
        .filter(id -> fresh.containsKey(id) && condition.test(fresh.get(id).standing()))
        .toList();
  }

  private Map<Integer, Report> fresh(long nowNanos) {
    reports.values().removeIf(each -> nowNanos - each.atNanos() > FRESH_NANOS);
    return reports;
  }
}
