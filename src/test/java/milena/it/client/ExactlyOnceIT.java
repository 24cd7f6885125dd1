package milena.it.client;

import static org.junit.Assert.assertTrue;

import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import milena.testing.TeamClicks;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Kafka Streams counts each record once, though the broker is killed in between and the application
 * goes on elsewhere, without its state.
 */
@Category(Slow.class)
public class ExactlyOnceIT extends JUnitSuite {
  private static final int ROUNDS = 2;

  @Test
  public void countsAreRightThoughBrokerAndApplicationDie() throws Exception {
    try (TestBroker broker = TestBroker.start(Map.of())) {
      TeamClicks clicks = new TeamClicks(broker.bootstrapServers(), 1);
      for (int round = 0; round < ROUNDS; round++) {
        try (KafkaStreams streams = clicks.start(broker.scratchDir().resolve("state-" + round))) {
          Await.until("it runs", () -> streams.state() == KafkaStreams.State.RUNNING);
          clicks.click(round);
          broker.kill();
          broker.start();
          Await.until("each click is counted", clicks::areCounted);
          assertTrue("it is " + streams.state(), streams.state().isRunningOrRebalancing());
        }
      }
    }
  }
}
