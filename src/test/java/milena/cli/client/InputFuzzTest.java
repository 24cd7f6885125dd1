package milena.cli.client;

import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What people type or pipe into a command is refused in one line, never as a bug. */
public class InputFuzzTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private Fuzzer fuzzer() {
    return new Fuzzer(seeds.random(), 4_000, CommandFailure.class);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  public void startingPoints() {
    fuzzer()
        .text(
            List.of("42", "-10", "15m", "2026-01-31", "2026-01-31T12:00:00Z", "+12026-01-31T12:00"),
            text -> StartingPoint.parse(text, 1_700_000_000_000L, ZoneOffset.UTC));
  }

  @Test
  public void formats() {
    var record = new ConsumerRecord<>("t", 0, 0, bytes("k"), bytes("v"));
    fuzzer()
        .text(
            List.of("%t %p@%o %T\\t%k=%v %h %%\\n"), text -> RecordFormat.parse(text).line(record));
  }

  @Test
  public void records() {
    InputRecord json = InputRecord.json("t", null, List.of());
    String line =
        """
        {"partition":1,"timestamp":1700000000000,"key_base64":"aw==","value":"v",\
        "headers":[{"name":"a","value":"b"}]}""";
    fuzzer().text(List.of(line), text -> json.of(bytes(text)));
  }

  @Test
  public void plans() {
    String plan =
        """
        {"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}""";
    fuzzer().text(List.of(plan), text -> ReassignmentPlan.read(bytes(text), "plan.json"));
  }
}
