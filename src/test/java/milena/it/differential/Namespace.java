package milena.it.differential;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Separates the sequences that run on one cluster. Generated names start with {@code ~}, which
 * stands for a prefix that is unique to the session.
 */
final class Namespace {
  /** These have equal hash codes, so a name has the same coordinator in every namespace. */
  private static final List<String> SYLLABLES = List.of("An", "BO", "C0");

  private static final int LENGTH = 24;
  private static final Pattern ANY_PREFIX =
      Pattern.compile("(" + String.join("|", SYLLABLES) + "){" + LENGTH + "}");

  private final String prefix =
      new Random()
          .ints(LENGTH, 0, SYLLABLES.size())
          .mapToObj(SYLLABLES::get)
          .collect(Collectors.joining());
  private final Map<String, String> aliases = new HashMap<>();

  String actual(String symbolic) {
    return symbolic.replace("~", prefix);
  }

  String symbolic(String actual) {
    return aliases.getOrDefault(actual, actual).replace(prefix, "~");
  }

  /** A topic that was only validated has a random id, and no alias. */
  String topicId(String id) {
    return aliases.getOrDefault(
        id, Uuid.fromString(id).getMostSignificantBits() >>> 1 == 0 ? id : "random");
  }

  /** Gives an id that the cluster chose a name that is the same in both systems. */
  void alias(String id, String name) {
    aliases.putIfAbsent(id, name);
  }

  static boolean isForeign(String symbolic) {
    return ANY_PREFIX.matcher(symbolic).find();
  }
}
