package milena.upgrade;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/** This class adds a delayed topic with waiting records, which release 0.7 introduced. */
final class StoredDelays {
  static final String TOPIC = "delayed";

  /** The facts about the waiting records. */
  static final String FACTS = "waiting.txt";

  private static final String DELAY = "milena.delivery.delay.ms";
  private static final long LONGEST_DELAY_MS = Duration.ofDays(3650).toMillis();

  private StoredDelays() {}

  static void fill(String servers, short replicas) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      var delay = Map.of(DELAY, Long.toString(LONGEST_DELAY_MS));
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, replicas).configs(delay))).all().get();
    }
    StoredCluster.produce(servers, "lz4", TOPIC, 10, 20);
  }

  /** Includes the waiting records. A backup keeps no leader epochs, so they are left out. */
  static List<String> facts(String servers) {
    return read(servers, "reader-with-waiting");
  }

  static void waitUntilTheDelayIsLowered(String servers, List<String> stored) throws Exception {
    assertEquals(stored, facts(servers));
    long appendedMs = Long.parseLong(stored.get(1).split(" ")[2]);
    if (System.currentTimeMillis() < appendedMs + LONGEST_DELAY_MS) {
      assertEquals(List.of(TOPIC + "-0 from 0 to 0"), read(servers, "reader"));
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
      admin
          .incrementalAlterConfigs(Map.of(topic, List.of(StoredCluster.set(DELAY, "1000"))))
          .all()
          .get();
    }
    Await.until("the records are due", () -> read(servers, "reader").equals(stored));
  }

  private static List<String> read(String servers, String clientId) {
    return StoredCluster.records(servers, clientId, TOPIC).stream()
        .map(fact -> fact.replaceFirst(" Optional\\S+", ""))
        .toList();
  }
}
