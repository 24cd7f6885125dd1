package milena.kafka.api.changes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Collects the descriptions of one request's changes. Each description starts with a verb. */
public final class Changes {
  /** Further changes of one request are only counted. */
  static final int LINES_MAX = 100;

  private static final int LISTED_MAX = 20;
  private static final int CHARS_MAX = 300;

  /** Reads the changes from the messages of one API. */
  @FunctionalInterface
  public interface Reader<Q, R> {
    void read(Q request, R response, Changes changes);
  }

  private final List<String> lines = new ArrayList<>();
  private int more;

  List<String> lines() {
    String rest = "made " + more + " more changes in the same request";
    return more == 0 ? lines : Stream.concat(lines.stream(), Stream.of(rest)).toList();
  }

  /** Adds a change unless it was rejected. One that has timed out may still happen. */
  void add(short errorCode, String format, Object... arguments) {
    if (!mayHaveHappened(errorCode)) {
      return;
    }
    if (lines.size() == LINES_MAX) {
      more++;
    } else {
      String change = format.formatted(arguments);
      lines.add(errorCode == 0 ? change : "may have " + change + "; the request timed out");
    }
  }

  static boolean mayHaveHappened(short errorCode) {
    return errorCode == Errors.NONE.code() || errorCode == Errors.REQUEST_TIMED_OUT.code();
  }

  /**
   * Adds one change for all parts that have ended alike, such as a topic's partitions.
   *
   * @param words the text before the list of parts
   */
  <P> void addParts(
      String words, Collection<P> parts, Function<P, Short> errorCode, Function<P, ?> text) {
    parts.stream()
        .collect(Collectors.groupingBy(errorCode))
        .forEach((code, alike) -> add(code, "%s %s", words, list(alike.stream().map(text))));
  }

  /** The first items with commas between them, and the number of the rest. */
  static String list(Stream<?> items) {
    List<?> all = items.toList();
    return all.stream()
            .limit(LISTED_MAX)
            .map(item -> cut(String.valueOf(item)))
            .collect(Collectors.joining(", "))
        + (all.size() > LISTED_MAX ? " and " + (all.size() - LISTED_MAX) + " more" : "");
  }

  static String cut(String text) {
    return text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text;
  }

  /** Formats a constant's name for a log line. */
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
