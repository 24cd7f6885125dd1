package milena.mirror.core;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.Amounts;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;

/** Collects differences, and joins those that have the same text. Single-threaded. */
public final class Differences {
  private final Map<Difference, Set<Object>> subjects = new LinkedHashMap<>();

  /** Adds a difference with the usual verdict. The subjects replace {@code %s} in the text. */
  public void add(Kind kind, Object subject, String text) {
    add(kind, kind.usual(), subject, text);
  }

  public void add(Kind kind, Verdict verdict, Object subject, String text) {
    subjects
        .computeIfAbsent(new Difference(kind, verdict, text), any -> new LinkedHashSet<>())
        .add(subject);
  }

  public boolean isBlocking() {
    return subjects.keySet().stream().anyMatch(each -> each.verdict() == Verdict.BLOCKING);
  }

  /** Returns the gravest first. */
  public List<Difference> list() {
    return subjects.keySet().stream()
        .sorted(Comparator.comparing(Difference::verdict).thenComparing(Difference::kind))
        .map(
            each ->
                new Difference(
                    each.kind(),
                    each.verdict(),
                    each.text().replace("%s", Amounts.firstOf(subjects.get(each)))))
        .toList();
  }
}
