package milena.schemas.core.format;

import java.util.List;
import java.util.function.Function;

/** Limits one compatibility check, whose cost can be exponential in the size of the schemas. */
public final class ComparisonBudget {

  /** A comparison returns at most this many reasons. */
  public static final int MAX_REASONS = 100;

  private static final int MAX_STEPS = 1_000_000;

  private long steps;

  private ComparisonBudget() {}

  /** Runs a comparison within the limits, if both schemas have the same type. */
  public static List<String> compare(
      ParsedSchema reader,
      ParsedSchema writer,
      Function<ComparisonBudget, List<String>> comparison) {
    if (reader.type() != writer.type()) {
      return List.of(
          "the reader's schema type is "
              + reader.type()
              + ", but the writer's is "
              + writer.type());
    }
    try {
      return comparison.apply(new ComparisonBudget());
    } catch (StackOverflowError e) {
      // Types that refer to each other by name can nest much deeper than the schema's text.
      throw Nesting.tooDeep();
    }
  }

  public void spend(long more) {
    steps += more;
    if (steps > MAX_STEPS) {
      throw new InvalidSchema(
          "the compatibility check takes more than 1,000,000 steps; simplify the schema, or set"
              + " the compatibility level to NONE");
    }
  }
}
