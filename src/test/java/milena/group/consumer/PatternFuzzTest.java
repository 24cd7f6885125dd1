package milena.group.consumer;

import java.util.List;
import milena.common.PatternLimits;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A subscribed pattern is refused with a reason, or can be matched. */
public class PatternFuzzTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void damagedPatterns() {
    new Fuzzer(seeds.random(), 4_000)
        .text(
            List.of(
                "orders-.*",
                "(?i)\\x{1c80}",
                "(?si:[a-\u1c90])",
                "(?i)[\\P{Lu}\\p{Cyrillic}\\W]\\xff\\377",
                "(?i)^(a|b){2,50}[^x-z]+\\d?$",
                "((a{10}){10}|\\Qx{\\E)*",
                "(?P<n>\\pL[[:alpha:]\\]]{3,})\\x{41}\\b"),
            text -> {
              // RE2/J makes garbage by the square of a pattern's length.
              String pattern = text.substring(0, Math.min(text.length(), 1_500));
              if (PatternLimits.fault(pattern) == null) {
                TopicPatterns.match(pattern, List.of("orders-1", "a".repeat(249)), () -> false);
              }
            });
  }
}
