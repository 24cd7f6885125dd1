package milena.common;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A topic's settings for validating produced records against the schema registry.
 *
 * @param subjects the allowed subjects, where a final {@code *} marks a prefix; empty for the
 *     topic's own subjects
 * @param rejects false if invalid records are only counted
 */
public record ValidationConfig(Check key, Check value, List<String> subjects, boolean rejects) {

  private static final String PREFIX = "milena.schema.";
  public static final String KEY = PREFIX + "key";
  public static final String VALUE = PREFIX + "value";
  public static final String SUBJECTS = PREFIX + "subjects";
  public static final String ON_FAILURE = PREFIX + "on-failure";

  /** What a key or value must be, unless it is null. */
  public enum Check {
    NONE,
    /** It names a live version of an allowed subject. */
    ID,
    /** It names such a version, and is exactly one value of that schema. */
    DATA,
    /** It is plain JSON that matches the latest version of an allowed subject. */
    JSON
  }

  /** Reads a topic's own settings. Brokers have no defaults for them. */
  public static ValidationConfig of(Map<String, String> own) {
    String subjects = own.getOrDefault(SUBJECTS, "");
    return new ValidationConfig(
        Check.valueOf(modeOf(own, KEY).toUpperCase(Locale.ROOT)),
        Check.valueOf(modeOf(own, VALUE).toUpperCase(Locale.ROOT)),
        subjects.isBlank() ? List.of() : Stream.of(subjects.split(",")).map(String::trim).toList(),
        !own.getOrDefault(ON_FAILURE, "").trim().equals("count"));
  }

  public static boolean isOn(Map<String, String> own) {
    return !own.isEmpty()
        && !(modeOf(own, KEY).equals("none") && modeOf(own, VALUE).equals("none"));
  }

  public boolean has(Check check) {
    return key == check || value == check;
  }

  private static String modeOf(Map<String, String> own, String setting) {
    return own.getOrDefault(setting, "none").trim();
  }
}
