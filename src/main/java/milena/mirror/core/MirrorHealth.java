package milena.mirror.core;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import milena.common.Amounts;
import milena.common.Problem;
import milena.common.Problems;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps one observer's problems with a source in the node's health report. The observer adds what
 * it finds, and then publishes; the problems that it no longer finds are cleared. Only {@link
 * #close} may be called from another thread.
 */
public final class MirrorHealth {
  /** Shorter outages, such as a restart of a source broker, are not reported. */
  public static final long OUTAGE_MS = 60_000;

  private static final long LAG_MAX_MS = 300_000;

  private final String source;
  private final Problems problems;
  private final Set<String> found = new HashSet<>();
  private final Set<String> reported = new HashSet<>();
  private Map<TopicPartition, Long> earlierLagMs = Map.of();
  private long lagSampledMs;
  private boolean isClosed;
  private List<TopicPartition> fallingBehind = List.of();

  public MirrorHealth(String source, Problems problems) {
    this.source = source;
    this.problems = problems;
  }

  /** The texts that any node has reported about a source. */
  public static List<String> textsOf(String source, Problems problems) {
    return problems.all().stream()
        .map(Problem::text)
        .filter(text -> text.startsWith(prefix(source)))
        .toList();
  }

  private static String prefix(String source) {
    return "Mirror source '" + source + "': ";
  }

  /** Adds the problems of the partitions that this broker leads. */
  public void checkPartitions(Map<TopicPartition, MirrorStatus> led, long nowMs) {
    errorFor(
        "stopped partitions",
        led,
        status -> status.state() == MirrorStatus.State.STOPPED,
        "%s stopped permanently, because %s. The mirror may be the last copy of its records: promote it with --yes, or set it aside and copy it again with 'milena mirror recopy'.");
    errorFor(
        "waiting partitions",
        led,
        status ->
            (status.state() == MirrorStatus.State.WAITING
                    || status.state() == MirrorStatus.State.CHECKING)
                && nowMs - status.sinceMs() >= OUTAGE_MS,
        "%s copied nothing for over a minute: %s.");
    if (nowMs - lagSampledMs >= OUTAGE_MS) {
      Map<TopicPartition, Long> lagMs = new HashMap<>();
      led.forEach(
          (name, status) -> {
            if (status.state() == MirrorStatus.State.FOLLOWING) {
              lagMs.put(name, nowMs - status.caughtUpMs());
            }
          });
      fallingBehind =
          lagMs.keySet().stream()
              .filter(
                  name ->
                      lagMs.get(name)
                          > Math.max(LAG_MAX_MS, earlierLagMs.getOrDefault(name, Long.MAX_VALUE)))
              .toList();
      earlierLagMs = lagMs;
      lagSampledMs = nowMs;
    }
    warnAbout(
        "lag",
        fallingBehind,
        "the lag of %s is over 5 minutes and grows. Check --rate, the network, and open transactions at the source.");
  }

  private void errorFor(
      String subject,
      Map<TopicPartition, MirrorStatus> led,
      Predicate<MirrorStatus> isAffected,
      String format) {
    Set<String> names = new TreeSet<>();
    Set<String> reasons = new TreeSet<>();
    led.forEach(
        (name, status) -> {
          if (isAffected.test(status)) {
            names.add(name.toString());
            reasons.add(
                status.reason().isEmpty() ? "the overlap check has not finished" : status.reason());
          }
        });
    if (!names.isEmpty()) {
      add(
          Problem.Kind.MIRROR,
          subject,
          format.formatted(Amounts.firstOf(names), Amounts.firstOf(reasons)));
    }
  }

  /** Adds a warning for each difference. */
  public void warnAbout(List<Difference> differences) {
    Map<Difference.Kind, Integer> counts = new HashMap<>();
    for (Difference each : differences) {
      String subject = each.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
      int number = counts.merge(each.kind(), 1, Integer::sum);
      add(Problem.Kind.MIRROR_WARNING, number == 1 ? subject : subject + " " + number, each.text());
    }
  }

  /** Adds a warning unless there are no names. They replace {@code %s} in the format. */
  public void warnAbout(String subject, Collection<?> names, String format) {
    if (!names.isEmpty()) {
      add(Problem.Kind.MIRROR_WARNING, subject, format.formatted(Amounts.firstOf(names)));
    }
  }

  /**
   * @param subject identifies the problem while its text changes
   */
  public synchronized void add(Problem.Kind kind, String subject, String text) {
    if (isClosed) {
      return;
    }
    found.add(subject);
    reported.add(subject);
    problems.update(
        prefix(source) + subject, new Problem(kind, problems.nodeId(), prefix(source) + text));
  }

  /** Clears the problems that were not added since the previous call. */
  public synchronized void publish() {
    for (String subject : reported) {
      if (!found.contains(subject)) {
        problems.end(
            prefix(source) + subject,
            prefix(source) + "the report about " + subject + " is cleared.");
      }
    }
    reported.retainAll(found);
    found.clear();
  }

  /** Clears all problems, and ignores those that are added later. */
  public synchronized void close() {
    isClosed = true;
    reported.forEach(subject -> problems.end(prefix(source) + subject, null));
  }
}
