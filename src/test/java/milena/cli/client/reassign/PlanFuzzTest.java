package milena.cli.client.reassign;

import java.nio.charset.StandardCharsets;
import java.util.List;
import milena.cli.client.CommandFailure;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A wrong plan is refused in one line, never as a bug. */
public class PlanFuzzTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private Fuzzer fuzzer() {
    return new Fuzzer(seeds.random(), 4_000, CommandFailure.class);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  public void plans() {
    String plan =
        """
        {"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}""";
    fuzzer().text(List.of(plan), text -> ReassignmentPlan.read(bytes(text), "plan.json"));
  }
}
