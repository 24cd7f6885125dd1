package milena.kafka.api.share.deadletter;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import milena.testing.LogLines;
import milena.testing.ShownMetrics;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class DeadLetterCountersTest extends JUnitSuite {
  private static final String NAME =
      "kafka_server_sharegroupmetrics_deadletterqueue%s{group=\"g\"}";

  private long nowMs;
  private final DeadLetterCounters counters = new DeadLetterCounters(() -> nowMs);

  @Test
  public void lettersAndTriesAreShownByGroup() {
    counters.failed("g");
    counters.written("g", 5);
    counters.lost("g", 3);
    assertEquals(
        Map.of(
            NAME.formatted("recordcount"), 5.0,
            NAME.formatted("lostrecordcount"), 3.0,
            NAME.formatted("totalproducerequests_total"), 2.0,
            NAME.formatted("failedproducerequests_total"), 1.0),
        ShownMetrics.by(counters));
  }

  @Test
  public void theBoardAndTheAlertsFindTheirMetrics() throws IOException {
    counters.lost("g", 1);
    Pattern name = Pattern.compile("_deadletterqueue(\\w+)");
    for (String file : List.of("grafana/milena.json", "prometheus/milena.rules.yml")) {
      String text = Files.readString(Path.of(System.getProperty("basedir", ""), "deploy", file));
      List<String> requested =
          name.matcher(text).results().map(m -> NAME.formatted(m.group(1))).toList();
      assertTrue(file, requested.contains(NAME.formatted("lostrecordcount")));
      assertTrue(file, ShownMetrics.by(counters).keySet().containsAll(requested));
    }
  }

  @Test
  public void aFloodIsToldOnceAMinute() {
    try (LogLines log = new LogLines(DeadLetterCounters.class)) {
      for (int minute = 0; minute < 2; minute++, nowMs += 60_000) {
        counters.written("g", DeadLetterCounters.FLOOD_LETTERS - 1);
        assertEquals(minute, log.all().size());
        counters.written("g", 1);
        counters.written("g", DeadLetterCounters.FLOOD_LETTERS);
        assertEquals(minute + 1, log.containing("within a minute").size());
      }
    }
  }

  @Test
  public void theGroupWithTheOldestLetterMakesRoom() {
    for (int group = 0; group < DeadLetterCounters.GROUPS_MAX; group++) {
      counters.lost("g" + group, 1);
    }
    counters.lost("g0", 1);
    counters.lost("new", 1);
    assertEquals(2, counters.lostOf("g0"));
    assertEquals(0, counters.lostOf("g1"));
  }
}
