package milena.docs;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and writes the subset of GitHub's Markdown that the manual uses. */
final class Markdown {
  private Markdown() {}

  /** Returns the first group of each match of the pattern. */
  static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
  }

  /** Returns the targets of the links and images that have no URL scheme. */
  static List<String> relativeLinks(String page) {
    return find("]\\((?![a-z]+:)([^)\\s]+)\\)", prose(page).replaceAll("`[^`\n]*`", ""));
  }

  /** Returns the anchors of the headings. A repeated heading gets a number. */
  static Set<String> anchors(String page) {
    Set<String> anchors = new HashSet<>();
    for (String heading : find("(?m)^#+ (.+)", prose(page))) {
      String anchor = anchor(heading);
      for (int number = 1; !anchors.add(anchor); number++) {
        anchor = anchor(heading) + "-" + number;
      }
    }
    return anchors;
  }

  static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\d _-]", "").replace(' ', '-');
  }

  private static String prose(String page) {
    return page.replaceAll("(?ms)^ *```.*?^ *```", "");
  }

  static String code(String text) {
    return text == null || text.isEmpty() ? "" : "`" + text + "`";
  }

  static String codes(Collection<String> texts) {
    return texts.stream().map(Markdown::code).collect(Collectors.joining(", "));
  }

  static String table(List<String> header, Stream<List<String>> rows) {
    List<String> rule = header.stream().map(unused -> "---").toList();
    return Stream.concat(Stream.of(header, rule), rows)
        .map(Markdown::row)
        .collect(Collectors.joining("\n"));
  }

  private static String row(List<String> cells) {
    return cells.stream()
        .map(cell -> cell.replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |"));
  }
}
