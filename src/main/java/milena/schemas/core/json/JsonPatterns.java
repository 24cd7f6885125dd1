package milena.schemas.core.json;

import com.google.re2j.Pattern;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.PatternSyntaxException;
import milena.common.PatternLimits;
import milena.schemas.core.format.InvalidSchema;

/** The regular expressions of one schema. RE2/J matches them in linear time. */
final class JsonPatterns {

  /** Limits the heap that the compiled patterns of a schema take together. */
  private static final int MAX_INSTRUCTIONS = 100_000;

  /** The JDK compiles a long literal in quadratic time. */
  private static final int MAX_CHECKED_CHARS = 1000;

  private final Map<String, Pattern> compiled = new HashMap<>();
  private final Set<String> unsupported = new LinkedHashSet<>();
  private int instructions;

  /** Compiles a pattern while the schema is linked, and returns whether it can be matched. */
  boolean add(String pattern) {
    if (!compiled.containsKey(pattern)) {
      // RE2 spells ECMAScript's Unicode escapes differently.
      String re2 = pattern.replaceAll("(?<!\\\\)\\\\u(\\p{XDigit}{4})", "\\\\x{$1}");
      if (instructions > MAX_INSTRUCTIONS || PatternLimits.fault(re2) != null) {
        unsupported.add(pattern);
        return false;
      }
      compiled.put(pattern, Pattern.compile(re2));
      instructions += compiled.get(pattern).programSize();
    }
    return true;
  }

  boolean matches(String pattern, String text) {
    Pattern found = compiled.get(pattern);
    return found != null && found.matcher(text).find();
  }

  Set<String> unsupported() {
    return unsupported;
  }

  /** Rejects malformed patterns. The JDK knows the syntax that RE2 lacks, such as lookaheads. */
  void checkSyntax() {
    try {
      unsupported.stream()
          .filter(pattern -> pattern.length() <= MAX_CHECKED_CHARS)
          .forEach(java.util.regex.Pattern::compile);
    } catch (PatternSyntaxException e) {
      throw new InvalidSchema(
          "the pattern " + e.getPattern() + " is malformed: " + e.getDescription());
    }
  }
}
