package milena.upgrade;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * This class adds the fsync journal, which release 0.5 introduced. After {@link #losePower}, the
 * journals have the only copies of a topic's last acknowledged records.
 *
 * @param fsyncedBytes the size of each replica's segment without those records
 */
record StoredJournal(Map<Path, Long> fsyncedBytes) {
  private static final String TOPIC = "durable";

  static StoredJournal fill(Path directory, String servers, int nodes) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      NewTopic topic = new NewTopic(TOPIC, 1, (short) nodes).configs(Map.of("flush.messages", "1"));
      admin.createTopics(List.of(topic)).all().get();
    }
    Await.allInSync(servers);
    StoredCluster.produce(servers, "none", TOPIC, 10, 20);
    Map<Path, Long> fsyncedBytes = new HashMap<>();
    for (int id = 1; id <= nodes; id++) {
      Path segment = directory.resolve(id + "/" + TOPIC + "-0/00000000000000000000.log");
      fsyncedBytes.put(segment, Files.size(segment));
    }
    for (String codec : List.of("none", "zstd")) {
      StoredCluster.produce(servers, codec, TOPIC, 10, 20);
    }
    return new StoredJournal(fsyncedBytes);
  }

  /** Leaves the start of a batch in each segment. The process must halt next. */
  void losePower() throws IOException {
    for (var segment : fsyncedBytes.entrySet()) {
      try (FileChannel file = FileChannel.open(segment.getKey(), StandardOpenOption.WRITE)) {
        long tornEnd = segment.getValue() + 30;
        assertTrue(segment.getKey() + " has no records to lose", file.size() > tornEnd);
        file.truncate(tornEnd);
      }
    }
  }
}
