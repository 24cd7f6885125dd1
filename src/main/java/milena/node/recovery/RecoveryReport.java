package milena.node.recovery;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Collects what the operator must know about a recovery. Each finding lists what it concerns. */
final class RecoveryReport {
  private static final int NAMES_MAX = 100;

  private final List<String> lines = new ArrayList<>();
  private final Map<String, SortedSet<String>> findings = new LinkedHashMap<>();

  void add(String line) {
    lines.add(line);
  }

  void add(String finding, Object name) {
    findings.computeIfAbsent(finding, any -> new TreeSet<>()).add(name.toString());
  }

  List<String> lines() {
    List<String> all = new ArrayList<>(lines);
    findings.forEach(
        (finding, names) -> {
          all.add(finding + ":");
          all.add(
              "  "
                  + String.join(", ", names.stream().limit(NAMES_MAX).toList())
                  + (names.size() > NAMES_MAX
                      ? " and " + (names.size() - NAMES_MAX) + " more"
                      : ""));
        });
    return all;
  }
}
