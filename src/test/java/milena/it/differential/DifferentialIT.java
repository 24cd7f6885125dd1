package milena.it.differential;

import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.LongStream;
import milena.it.fixture.TestBroker;
import milena.testing.Extended;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Compares Milena with Apache Kafka on fixed seeds. {@code -Ddifferential.minutes} runs new seeds
 * for that long instead, and {@code -Dseed} replays one sequence.
 */
@Category(Slow.class)
public class DifferentialIT extends JUnitSuite {
  private static final Duration SHRINK_LIMIT = Duration.ofMinutes(3);

  @Test
  public void oneNodeRespondsLikeKafka() {
    compare(1, 6);
  }

  @Test
  @Category(Extended.Parity.class)
  public void threeNodesRespondLikeKafka() {
    compare(3, 2);
  }

  private static void compare(int nodes, int seedsPerScenario) {
    try (Cluster kafka = new Cluster();
        Cluster milena = new Cluster()) {
      Comparison comparison =
          new Comparison(
              kafka.start(TestBroker.Kind.APACHE_KAFKA, nodes),
              milena.start(TestBroker.Kind.MILENA, nodes));
      Map<String, Finding> firstOfKind = new LinkedHashMap<>();
      seeds(seedsPerScenario)
          .forEach(
              seed -> {
                System.out.printf("Seed %d on %d nodes: %s%n", seed, nodes, Scenario.of(seed));
                for (Mismatch mismatch : comparison.mismatches(Scenario.sequence(seed, nodes))) {
                  firstOfKind.putIfAbsent(mismatch.kind(), new Finding(seed, mismatch));
                }
              });
      Instant deadline = Instant.now().plus(SHRINK_LIMIT);
      StringBuilder report = new StringBuilder();
      for (Finding finding : firstOfKind.values()) {
        int setUp = Scenario.of(finding.seed()).setUp(nodes).size();
        report.append(
            "%n-Dseed=%d: %s%n"
                .formatted(finding.seed(), comparison.shrink(finding.mismatch(), setUp, deadline)));
      }
      assertTrue(report.toString(), firstOfKind.isEmpty());
    }
  }

  private static LongStream seeds(int perScenario) {
    Long given = Long.getLong("seed");
    Long minutes = Long.getLong("differential.minutes");
    if (given != null) {
      return LongStream.of(given);
    } else if (minutes == null) {
      return LongStream.range(0, perScenario * Scenario.values().length);
    }
    // The two cluster sizes share the time.
    Instant end = Instant.now().plus(Duration.ofMinutes(minutes).dividedBy(2));
    return LongStream.iterate(
        System.currentTimeMillis(), seed -> Instant.now().isBefore(end), seed -> seed + 1);
  }

  private record Finding(long seed, Mismatch mismatch) {}
}
