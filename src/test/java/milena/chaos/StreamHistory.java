package milena.chaos;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.chaos.Finding.Kind;

/**
 * This history records how the streams processed one input partition. Records are processed again
 * after a kill or a rebalance, so only the first start, end and emission of each record count.
 * Thread-safe.
 */
final class StreamHistory {
  /** A record of the input. */
  record Input(long offset, long key) {}

  private static final long NEVER = Long.MAX_VALUE;

  private final String name;
  private final Map<Long, Long> started = new HashMap<>();
  private final Map<Long, Long> finished = new HashMap<>();
  private final Map<Long, Long> emitted = new HashMap<>();
  private long clock;

  StreamHistory(String name) {
    this.name = name;
  }

  /** Whether the step of this record always fails. */
  static boolean isPoison(long offset) {
    return offset % 40 == 7;
  }

  /** Returns whether this is the record's first attempt. */
  synchronized boolean started(long offset) {
    return started.putIfAbsent(offset, clock++) == null;
  }

  /** The step has succeeded, or failed for a poison record. */
  synchronized void finished(long offset) {
    finished.putIfAbsent(offset, clock++);
  }

  /** The offset is on its way to be committed. */
  synchronized void emitted(long offset) {
    emitted.putIfAbsent(offset, clock++);
  }

  synchronized int emittedCount() {
    return emitted.size();
  }

  /**
   * Returns the first finding of each check.
   *
   * @param copied the input offsets that the exactly-once stream has committed, in their order
   * @param deadLetters the input offsets in the dead-letter topic
   */
  synchronized List<Finding> compare(List<Input> input, List<Long> copied, Set<Long> deadLetters) {
    List<Finding> findings = new ArrayList<>();
    checkCopies(input.stream().map(Input::offset).toList(), copied, findings);
    checkKeyOrder(input, findings);
    checkCommits(input, findings);
    input.stream()
        .filter(each -> isPoison(each.offset()) != deadLetters.contains(each.offset()))
        .limit(1)
        .map(
            each ->
                isPoison(each.offset())
                    ? finding(Kind.LOST, each + " is not in the dead-letter topic")
                    : finding(Kind.DUPLICATE, each + " is also in the dead-letter topic"))
        .forEach(findings::add);
    return findings;
  }

  private void checkCopies(List<Long> offsets, List<Long> copied, List<Finding> findings) {
    Set<Long> seen = new HashSet<>();
    List<Long> twice = copied.stream().filter(offset -> !seen.add(offset)).limit(10).toList();
    List<Long> missing = offsets.stream().filter(each -> !seen.contains(each)).limit(10).toList();
    if (!twice.isEmpty()) {
      findings.add(finding(Kind.DUPLICATE, "the exactly-once stream repeated " + twice));
    } else if (!missing.isEmpty()) {
      findings.add(finding(Kind.SKIPPED, "the exactly-once stream did not copy " + missing));
    } else if (!copied.equals(offsets)) {
      findings.add(finding(Kind.DISORDER, "the exactly-once stream's copy differs"));
    }
  }

  private void checkKeyOrder(List<Input> input, List<Finding> findings) {
    Map<Long, Input> lastOfKey = new HashMap<>();
    for (Input each : input) {
      Input before = lastOfKey.put(each.key(), each);
      if (before != null && time(started, each) < time(finished, before)) {
        findings.add(finding(Kind.DISORDER, each + " started before the end of " + before));
        return;
      }
    }
  }

  /** An emitted offset commits all records before it. */
  private void checkCommits(List<Input> input, List<Finding> findings) {
    long committed = NEVER;
    for (int i = input.size() - 1; i >= 0; i--) {
      Input each = input.get(i);
      committed = Math.min(committed, time(emitted, each));
      if (committed == NEVER) {
        findings.add(finding(Kind.NO_PROGRESS, "the offset of " + each + " was never emitted"));
        return;
      }
      if (committed < time(finished, each)) {
        findings.add(finding(Kind.SKIPPED, each + " was committed before it was finished"));
        return;
      }
    }
  }

  private static long time(Map<Long, Long> events, Input record) {
    return events.getOrDefault(record.offset(), NEVER);
  }

  private Finding finding(Kind kind, String what) {
    return new Finding(kind, name + ": " + what);
  }
}
