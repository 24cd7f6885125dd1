package milena.cli.client;

import java.time.ZoneOffset;
import java.util.List;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What people type as a position for a command is refused in one line, never as a bug. */
public class InputFuzzTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private Fuzzer fuzzer() {
    return new Fuzzer(seeds.random(), 4_000, CommandFailure.class);
  }

  @Test
  public void startingPoints() {
    fuzzer()
        .text(
            List.of("42", "-10", "15m", "2026-01-31", "2026-01-31T12:00:00Z", "+12026-01-31T12:00"),
            text -> StartingPoint.parse(text, 1_700_000_000_000L, ZoneOffset.UTC));
  }
}
