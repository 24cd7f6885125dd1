package milena.schemas.core.view;

import java.util.ArrayList;
import java.util.List;
import milena.schemas.core.SchemaDefinition;
import milena.schemas.core.SchemaReference;

/** Compares two versions of a schema line by line, by their longest common subsequence. */
public final class SchemaDiff {
  /** Limits the table to 16 MB. A larger change is shown as the replacement of all its lines. */
  private static final long CELLS_MAX = 4_000_000;

  private SchemaDiff() {}

  /** Returns the lines of both versions, each after "-" (removed), "+" (added) or a space. */
  public static List<String> between(SchemaDefinition older, SchemaDefinition newer) {
    return between(linesOf(older), linesOf(newer));
  }

  static List<String> between(List<String> older, List<String> newer) {
    List<String> a = withoutCommas(older);
    List<String> b = withoutCommas(newer);
    int start = 0;
    int endA = a.size();
    int endB = b.size();
    while (start < Math.min(endA, endB) && a.get(start).equals(b.get(start))) {
      start++;
    }
    while (start < Math.min(endA, endB) && a.get(endA - 1).equals(b.get(endB - 1))) {
      endA--;
      endB--;
    }
    List<String> diff = new ArrayList<>();
    newer.subList(0, start).forEach(line -> diff.add(" " + line));
    addChanges(older.subList(start, endA), newer.subList(start, endB), diff);
    newer.subList(endB, b.size()).forEach(line -> diff.add(" " + line));
    return diff;
  }

  private static void addChanges(List<String> older, List<String> newer, List<String> diff) {
    List<String> a = withoutCommas(older);
    List<String> b = withoutCommas(newer);
    int i = 0;
    int j = 0;
    if ((long) a.size() * b.size() <= CELLS_MAX) {
      int[][] common = commonLengths(a, b);
      while (i < a.size() && j < b.size()) {
        if (a.get(i).equals(b.get(j))) {
          diff.add(" " + newer.get(j++));
          i++;
        } else if (common[i + 1][j] >= common[i][j + 1]) {
          diff.add("-" + older.get(i++));
        } else {
          diff.add("+" + newer.get(j++));
        }
      }
    }
    older.subList(i, a.size()).forEach(line -> diff.add("-" + line));
    newer.subList(j, b.size()).forEach(line -> diff.add("+" + line));
  }

  /** Cell [i][j] is the length of the longest common subsequence from a[i] and b[j] on. */
  private static int[][] commonLengths(List<String> a, List<String> b) {
    int[][] common = new int[a.size() + 1][b.size() + 1];
    for (int i = a.size() - 1; i >= 0; i--) {
      for (int j = b.size() - 1; j >= 0; j--) {
        common[i][j] =
            a.get(i).equals(b.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    return common;
  }

  /** A field that gains a comma because another now follows it has not changed. */
  private static List<String> withoutCommas(List<String> lines) {
    return lines.stream()
        .map(line -> line.endsWith(",") ? line.substring(0, line.length() - 1) : line)
        .toList();
  }

  /** Includes the references, because a new version may differ in nothing else. */
  private static List<String> linesOf(SchemaDefinition schema) {
    List<String> lines = new ArrayList<>();
    for (SchemaReference each : schema.references()) {
      lines.add("// %s is version %d of %s".formatted(each.name(), each.version(), each.subject()));
    }
    lines.addAll(SchemaLayout.lines(schema.text()));
    return lines;
  }
}
