package milena.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * This class adds mirrors, which release 0.4 introduced: one that follows its source, and one that
 * is promoted. The source's data is stored too, so that a later release can continue to copy it.
 */
final class StoredMirrors {
  static final String SOURCES = "sources";
  static final String FOLLOWING = "mirrored";
  static final String PROMOTED = "promoted";

  private static final String GROUP = "audit";

  private StoredMirrors() {}

  /** Starts the source, and saves its address for the mirroring nodes. */
  static MilenaCluster startSource(Path directory) throws IOException {
    MilenaCluster source = StoredCluster.plan(directory.resolve("source"), 1).start();
    Files.writeString(
        Files.createDirectories(directory.resolve(SOURCES)).resolve("old.properties"),
        "bootstrap.servers=" + source.bootstrapServers());
    return source;
  }

  static void fill(String source, String servers) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", source, "transactional.id", "aborts");
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(FOLLOWING, "aborted")).get();
      producer.abortTransaction();
    }
    for (String topic : List.of(FOLLOWING, PROMOTED)) {
      StoredCluster.produce(source, "zstd", topic, 20, 20);
    }
    StoredTiers.milena("mirror", "start", "old", "--topics", ".*", "-b", servers);
    awaitCopyOfCommit(source, servers, 22);
    StoredTiers.milena("mirror", "promote", "old", "--topics", PROMOTED, "-b", servers);
  }

  /** A copied offset never exceeds the mirror's end, so this also waits for the records. */
  static void awaitCopyOfCommit(String source, String servers, long offset) {
    StoredCluster.commit(source, GROUP, FOLLOWING, offset);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      Await.until(
          "the mirror has copied offset " + offset,
          () -> {
            OffsetAndMetadata copy =
                admin
                    .listConsumerGroupOffsets(GROUP)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(new TopicPartition(FOLLOWING, 0));
            return copy != null && copy.offset() == offset;
          });
    }
  }
}
