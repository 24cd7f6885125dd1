package milena.kafka.api.transaction;

import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/**
 * Matches whole transactional ids against a client's regular expression. Some expressions take
 * exponential time, so the total number of character reads is limited.
 */
final class IdPattern {
  /** Reasonable expressions read each character a few times. */
  private static final long READS_PER_ID = 1_000;

  private final Pattern pattern;
  private long readsLeft;

  /**
   * @throws InvalidRegularExpression if it is none
   */
  IdPattern(String expression, int ids) {
    try {
      pattern = Pattern.compile(expression);
    } catch (PatternSyntaxException e) {
      throw new InvalidRegularExpression(
          "The transactional id pattern %s is invalid: %s".formatted(expression, e.getMessage()));
    }
    readsLeft = READS_PER_ID * (ids + 100);
  }

  /**
   * @throws InvalidRegularExpression if matching takes too long
   */
  boolean matches(String id) {
    try {
      return pattern.matcher(new Counted(id)).matches();
    } catch (StackOverflowError e) {
      throw tooComplex();
    }
  }

  private InvalidRegularExpression tooComplex() {
    return new InvalidRegularExpression(
        "The transactional id pattern %s is too complex".formatted(pattern));
  }

  private final class Counted implements CharSequence {
    private final CharSequence id;

    Counted(CharSequence id) {
      this.id = id;
    }

    @Override
    public char charAt(int index) {
      if (--readsLeft < 0) {
        throw tooComplex();
      }
      return id.charAt(index);
    }

    @Override
    public int length() {
      return id.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return new Counted(id.subSequence(start, end));
    }

    @Override
    public String toString() {
      return id.toString();
    }
  }
}
