package milena.metadata.recovery;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.metadata.recovery.LogEnd.Condition;

/**
 * Holds what the controller has learned about a partition's logs since it last had a leader.
 *
 * @param incomplete the replicas that have lost records. One that was restored from an older copy
 *     may not know that, so its log end counts as shortened whatever it reports
 * @param reported the log ends by broker; a broker's restart voids its report
 */
public record LogEnds(Set<Integer> incomplete, Map<Integer, LogEnd> reported) {
  public static final LogEnds NONE = new LogEnds(Set.of(), Map.of());

  public LogEnds {
    Map<Integer, LogEnd> ends = new HashMap<>(reported);
    for (int broker : incomplete) {
      ends.computeIfPresent(
          broker,
          (same, end) -> end.condition() == Condition.INTACT ? end.with(Condition.SHORTENED) : end);
    }
    incomplete = Set.copyOf(incomplete);
    reported = Map.copyOf(ends);
  }

  LogEnds with(int broker, LogEnd end) {
    Map<Integer, LogEnd> ends = new HashMap<>(reported);
    ends.put(broker, end);
    return new LogEnds(
        end.condition() == Condition.INTACT ? incomplete : BrokerSets.plus(incomplete, broker),
        ends);
  }

  /** Once the baseline is given up, a log that diverges from it is as good as any other. */
  LogEnds withoutBaseline() {
    Map<Integer, LogEnd> ends = new HashMap<>(reported);
    ends.replaceAll((broker, end) -> end.diverged(false));
    return new LogEnds(incomplete, ends);
  }

  /** The brokers among these that have not reported. */
  public List<Integer> silent(List<Integer> brokers) {
    return brokers.stream().filter(broker -> !reported.containsKey(broker)).toList();
  }

  /**
   * A broker's log end as it is compared. A diverged log counts as empty, unless a log that has not
   * diverged shares its fork: the power loss has then undone a truncation of the baseline.
   */
  Optional<LogEnd> of(int broker) {
    return Optional.ofNullable(reported.get(broker))
        .map(end -> end.isDiverged() && !isForkCommitted(end) ? end.emptied() : end);
  }

  private boolean isForkCommitted(LogEnd diverged) {
    return reported.values().stream()
        .anyMatch(other -> !other.isDiverged() && other.sharesFork(diverged));
  }

  List<LogEnd> of(List<Integer> brokers) {
    return brokers.stream().flatMap(broker -> of(broker).stream()).toList();
  }

  /**
   * Whether these brokers' logs have all records that one of those replicas takes for committed.
   */
  boolean haveAllCommitted(List<Integer> brokers, List<Integer> replicas) {
    return of(replicas).stream()
        .allMatch(each -> of(brokers).stream().anyMatch(end -> end.includesCommitted(each)));
  }

  /**
   * The first of these brokers whose log none supersedes, and no later one {@linkplain LogEnd#beats
   * beats}. Older epochs drop out first, or such a log could win by way of one without an epoch.
   */
  Optional<Integer> best(List<Integer> brokers) {
    List<Integer> valid =
        brokers.stream()
            .filter(reported::containsKey)
            .filter(each -> of(brokers).stream().noneMatch(end -> end.supersedes(of(each).get())))
            .toList();
    int latest = of(valid).stream().mapToInt(LogEnd::epoch).max().orElse(-1);
    return valid.stream()
        .filter(each -> of(each).get().epoch() < 0 || of(each).get().epoch() == latest)
        .reduce((best, other) -> of(other).get().beats(of(best).get()) ? other : best);
  }
}
