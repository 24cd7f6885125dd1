package milena.tiering.core.upkeep;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/** Represents the empty object that records since when a topic id's directory has been unused. */
public record UnusedMark(Uuid topicId, long sinceMs) {
  private static final Pattern NAME = Pattern.compile("unused-(\\d{1,18})-([\\w-]{22})");

  /** The name of its object. */
  public String name() {
    return "unused-" + sinceMs + "-" + topicId;
  }

  /** The marks among these names. */
  public static List<UnusedMark> among(List<String> names) {
    return names.stream().flatMap(name -> parse(name).stream()).toList();
  }

  private static Optional<UnusedMark> parse(String name) {
    Matcher part = NAME.matcher(name);
    return part.matches()
        ? Optional.of(new UnusedMark(Uuid.fromString(part.group(2)), Long.parseLong(part.group(1))))
            .filter(mark -> mark.name().equals(name))
        : Optional.empty();
  }
}
