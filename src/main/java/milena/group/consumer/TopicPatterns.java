package milena.group.consumer;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import milena.common.PatternLimits;

/**
 * Matches topics against the patterns of subscriptions, which are RE2 expressions for the whole
 * name. It rejects the patterns for which RE2/J would need too much memory, stack or time.
 */
public final class TopicPatterns {

  private TopicPatterns() {}

  /**
   * The topics that match a pattern.
   *
   * @param isOutOfTime asked before each topic
   * @throws IllegalArgumentException if the pattern can't be matched. An earlier release or Apache
   *     Kafka may have stored such a pattern.
   */
  public static Set<String> match(
      String pattern, Collection<String> topics, BooleanSupplier isOutOfTime) {
    String excess = PatternLimits.excess(pattern);
    if (excess != null) {
      throw new IllegalArgumentException(excess);
    }
    try {
      Pattern compiled = Pattern.compile(pattern);
      Set<String> matching = new HashSet<>();
      for (String topic : topics) {
        if (isOutOfTime.getAsBoolean()) {
          throw new IllegalArgumentException("it takes too long");
        }
        if (compiled.matches(topic)) {
          matching.add(topic);
        }
      }
      return matching;
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException("it is not a valid regular expression", e);
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException("it has too many optional parts", e);
    }
  }
}
