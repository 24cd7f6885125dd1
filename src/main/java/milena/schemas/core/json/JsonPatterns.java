package milena.schemas.core.json;

import com.google.re2j.Pattern;
import com.networknt.schema.regex.RegularExpressions;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.PatternSyntaxException;
import milena.common.PatternLimits;
import milena.schemas.core.format.InvalidPayload;
import milena.schemas.core.format.InvalidSchema;

/**
 * The regular expressions of one schema. RE2/J matches most of them, in linear time. The JDK
 * matches the others, such as lookaheads, within a limit of steps.
 */
final class JsonPatterns {
  /** Limits the heap that RE2/J's patterns of a schema take together. */
  private static final int MAX_INSTRUCTIONS = 100_000;

  /** The JDK compiles a long literal in quadratic time. */
  private static final int MAX_JDK_CHARS = 20_000;

  /** It ends with a class, so that a hyphen after it forms no range. */
  private static final String SPACES = "\\x{b}\\x{feff}\\p{Z}\\s";

  /** The complement of {@link #SPACES}; it too ends with a class. */
  private static final String NON_SPACES =
      "\\x{0}-\\x{8}\\x{e}-\\x{1f}\\x{21}-\\x{9f}\\x{a1}-\\x{167f}\\x{1681}-\\x{1fff}"
          + "\\x{200b}-\\x{2027}\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}"
          + "\\x{3001}-\\x{fefe}\\x{ff00}-\\x{10ffff}\\w";

  /** The JDK's own boundary counts all letters as word characters, not only those of ASCII. */
  private static final String WORD_BOUNDARY = "(?:(?<=\\w)(?!\\w)|(?<!\\w)(?=\\w))";

  private static final java.util.regex.Pattern FLAGS =
      java.util.regex.Pattern.compile("\\(\\?[a-z]+[:)]");

  private static final String ESCAPE =
      "\\\\u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}|\\\\u\\p{XDigit}{4}"
          + "|\\\\u\\{\\p{XDigit}{1,6}}|\\\\p\\{\\w{1,20}}|\\\\.";
  private static final java.util.regex.Pattern TOKEN =
      java.util.regex.Pattern.compile("(?s)\\[\\^]|" + ESCAPE);

  /** It includes the POSIX classes, which RE2 knows. */
  private static final java.util.regex.Pattern TOKEN_IN_CLASS =
      java.util.regex.Pattern.compile("(?s)\\[:\\^?[a-z]+:]|" + ESCAPE);

  private static final int FREE_STEPS = 100_000;
  private static final int STEPS_PER_CHAR = 100;

  private final Map<String, BiPredicate<String, Runnable>> compiled = new HashMap<>();
  private final Set<String> tooLarge = new LinkedHashSet<>();
  private PatternSyntaxException malformed;
  private int instructions;
  private int jdkChars;

  /** Compiles a pattern while the schema is linked. */
  void add(String pattern) {
    if (compiled.containsKey(pattern)) {
      return;
    }
    String re2 = inCommonSyntax(pattern, false);
    if (instructions <= MAX_INSTRUCTIONS && PatternLimits.fault(re2) == null) {
      Pattern linear = Pattern.compile(re2);
      instructions += linear.programSize();
      compiled.put(
          pattern,
          (text, deadline) -> linear.matcher(new LimitedText(pattern, text, deadline)).find());
    } else if (jdkChars + pattern.length() <= MAX_JDK_CHARS) {
      jdkChars += pattern.length();
      addBacktracking(pattern);
    } else {
      tooLarge.add(pattern);
    }
  }

  /** Spells out the parts of an ECMAScript pattern that mean something else to RE2 or the JDK. */
  private static String inCommonSyntax(String pattern, boolean isForJdk) {
    // ECMAScript has no flags, so a pattern with one was written for Java.
    String dot = FLAGS.matcher(pattern).find() ? "." : "[^\\n\\r\\x{2028}\\x{2029}]";
    StringBuilder result = new StringBuilder();
    boolean isInClass = false;
    for (int i = 0; i < pattern.length(); ) {
      String token = tokenAt(pattern, i, isInClass);
      i += token.length();
      result.append(
          switch (token) {
            case "\\s" -> isInClass ? SPACES : "[" + SPACES + "]";
            case "\\S" -> isInClass ? NON_SPACES : "[^" + SPACES + "]";
            case "-" -> isInClass && isClassEscapeAt(pattern, i) ? "\\-" : token;
            case "." -> isInClass ? token : dot;
            case "&" -> isInClass ? "\\&" : token;
            case "\\b" -> isInClass ? "\\x08" : isForJdk ? WORD_BOUNDARY : token;
            case "\\B" -> isForJdk && !isInClass ? "(?!" + WORD_BOUNDARY + ")" : token;
            case "\\v" -> "\\x0b";
            case "\\0" ->
                i < pattern.length() && Character.isDigit(pattern.charAt(i)) ? token : "\\x00";
            case "\\p{Alpha}", "\\p{Alphabetic}" -> "\\p{IsAlphabetic}";
            case "\\p{Lower}", "\\p{Lowercase}" -> "\\p{IsLowercase}";
            case "\\p{Upper}", "\\p{Uppercase}" -> "\\p{IsUppercase}";
            case "[^]" -> "[\\s\\S]";
            case "[" -> isInClass ? "\\[" : token;
            default -> token.startsWith("\\u") && token.length() > 2 ? codePointOf(token) : token;
          });
      isInClass = token.equals("[") || isInClass && !token.equals("]");
    }
    return result.toString();
  }

  private static String tokenAt(String pattern, int at, boolean isInClass) {
    var special =
        (isInClass ? TOKEN_IN_CLASS : TOKEN).matcher(pattern).region(at, pattern.length());
    return special.lookingAt() ? special.group() : pattern.substring(at, at + 1);
  }

  private static boolean isClassEscapeAt(String pattern, int at) {
    return at + 1 < pattern.length()
        && pattern.charAt(at) == '\\'
        && "dDsSwW".indexOf(pattern.charAt(at + 1)) >= 0;
  }

  /** Translates one Unicode escape, or the two of a surrogate pair. */
  private static String codePointOf(String escapes) {
    if (escapes.endsWith("}")) {
      return "\\x" + escapes.substring(2);
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < escapes.length(); i += 6) {
      text.append((char) Integer.parseInt(escapes, i + 2, i + 6, 16));
    }
    return "\\x{" + Integer.toHexString(text.codePointAt(0)) + "}";
  }

  private void addBacktracking(String pattern) {
    try {
      var backtracking =
          java.util.regex.Pattern.compile(
              RegularExpressions.replaceLongformCharacterProperties(
                  RegularExpressions.replaceDollarAnchors(inCommonSyntax(pattern, true))));
      compiled.put(
          pattern,
          (text, deadline) ->
              backtracking.matcher(new LimitedText(pattern, text, deadline)).find());
    } catch (PatternSyntaxException e) {
      malformed = new PatternSyntaxException(e.getDescription(), pattern, -1);
    }
  }

  /**
   * @throws InvalidPayload if the result is unknown
   */
  boolean matches(String pattern, String text) {
    return matches(pattern, text, () -> {});
  }

  /** The deadline runs for each character that is read, and throws to end the match. */
  boolean matches(String pattern, String text, Runnable deadline) {
    BiPredicate<String, Runnable> found = compiled.get(pattern);
    if (found == null) {
      throw new InvalidPayload(
          "the pattern " + pattern + " is too large or malformed, so it can't be checked");
    }
    return found.test(text, deadline);
  }

  Set<String> tooLarge() {
    return tooLarge;
  }

  void checkSyntax() {
    if (malformed != null) {
      throw new InvalidSchema(
          "the pattern "
              + malformed.getPattern()
              + " is malformed or unsupported: "
              + malformed.getDescription());
    }
  }

  /** Ends a match that reads its characters too often. */
  private static final class LimitedText implements CharSequence {
    private final String pattern;
    private final String text;
    private final Runnable deadline;
    private long stepsLeft;

    LimitedText(String pattern, String text, Runnable deadline) {
      this.deadline = deadline;
      this.pattern = pattern;
      this.text = text;
      this.stepsLeft = FREE_STEPS + (long) STEPS_PER_CHAR * text.length();
    }

    @Override
    public char charAt(int index) {
      if (--stepsLeft < 0) {
        throw new InvalidPayload("the pattern " + pattern + " takes too many steps; simplify it");
      }
      deadline.run();
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
