package milena.group.consumer;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Matches topics against the patterns of subscriptions, which are RE2 expressions for the whole
 * name. Their time grows only with the name's length, so that no client can stall the broker.
 */
public final class TopicPatterns {

  /** Maximum length of a pattern once its repetitions are written out. */
  private static final int LENGTH_MAX = 100_000;

  /** Maximum number of groups. Nested ones take up the thread's stack. */
  private static final int GROUPS_MAX = 200;

  /** Maximum number of parts that may match nothing. Matching takes a stack frame for each. */
  private static final int OPTIONAL_PARTS_MAX = 2_000;

  /** Says nothing, but hides from RE2/J that a repetition follows another. */
  private static final String EMPTY_QUOTE = "\\Q\\E";

  /** A repetition such as {2,5}. After a parenthesis, it also repeats those in the group. */
  private static final Pattern REPETITION = Pattern.compile("(\\)?)\\{(\\d{1,4}),?(\\d{0,4})\\}");

  /** What makes a part optional, or is an anchor. */
  private static final Pattern OPTIONAL = Pattern.compile("[?*^$]|\\{0|\\\\[bBAz]");

  private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z-]*i");
  private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7f]|\\\\x\\{");
  private static final String FOLDS = "it ignores the case of letters that no topic's name has";

  private TopicPatterns() {}

  /** What is wrong with a pattern; null if nothing is. */
  public static String fault(String pattern) {
    if (isTooLarge(pattern)) {
      return "it has too many repetitions or groups";
    }
    if (mayFoldForEver(pattern)) {
      return FOLDS;
    }
    if (optionalParts(pattern) * Repetitions.of(pattern).ofGroups() > OPTIONAL_PARTS_MAX) {
      return "it has too many optional parts";
    }
    try {
      Pattern.compile(pattern);
      return null;
    } catch (PatternSyntaxException e) {
      return e.getMessage();
    } catch (StackOverflowError e) {
      return "it is nested too deeply";
    }
  }

  private static boolean isTooLarge(String pattern) {
    Repetitions repetitions = Repetitions.of(pattern);
    return pattern.length() * repetitions.ofGroups() * repetitions.longest() > LENGTH_MAX
        || pattern.chars().filter(each -> each == '(').count() > GROUPS_MAX
        || pattern.contains(EMPTY_QUOTE);
  }

  /** RE2/J never finds the other cases of U+1C80 to U+1C88, which any wide range may hold. */
  private static boolean mayFoldForEver(String pattern) {
    return IGNORES_CASE.matcher(pattern).find() && BEYOND_ASCII.matcher(pattern).find();
  }

  private static int optionalParts(String pattern) {
    int count = 0;
    Matcher parts = OPTIONAL.matcher(pattern);
    while (parts.find()) {
      count++;
    }
    return count;
  }

  /**
   * Upper bounds for how often a part of a pattern is repeated. RE2/J writes repetitions out, so
   * that a few nested ones would fill the memory.
   *
   * @param ofGroups the product of all repetitions of groups
   * @param longest the largest of the other repetitions
   */
  private record Repetitions(double ofGroups, int longest) {
    static Repetitions of(String pattern) {
      double ofGroups = 1;
      int longest = 1;
      Matcher found = REPETITION.matcher(pattern);
      while (found.find()) {
        String most = found.group(3).isEmpty() ? found.group(2) : found.group(3);
        int times = Math.max(1, Integer.parseInt(most));
        if (found.group(1).isEmpty()) {
          longest = Math.max(longest, times);
        } else {
          ofGroups *= times;
        }
      }
      return new Repetitions(ofGroups, longest);
    }
  }

  /**
   * The topics that match a pattern.
   *
   * @throws IllegalArgumentException if the pattern can't be matched. An earlier release or Apache
   *     Kafka may have stored such a pattern.
   */
  public static Set<String> match(String pattern, Collection<String> topics) {
    if (isTooLarge(pattern)) {
      throw new IllegalArgumentException("it has too many repetitions or groups");
    }
    if (mayFoldForEver(pattern)) {
      throw new IllegalArgumentException(FOLDS);
    }
    try {
      Pattern compiled = Pattern.compile(pattern);
      return topics.stream().filter(compiled::matches).collect(Collectors.toSet());
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException("it is no regular expression", e);
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException("it has too many optional parts", e);
    }
  }
}
