package milena.upgrade;

import static org.junit.Assert.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.testing.Programs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * This class adds the data that release 0.3 introduced to {@link StoredFeatures}: topics that are
 * encrypted with two keys, tiered, both, or compacted. The key file, the remote storage and a
 * backup lie beside the nodes' directories.
 */
final class StoredTiers {
  static final String KEY_FILE = "keys";
  static final String REMOTE = "remote";
  static final String BACKUP = "backup";

  /** Their first records are only in remote storage. */
  private static final List<String> TIERED = List.of("history", "secret-history");

  private static final List<String> ENCRYPTED = List.of("secret", "secret-history");
  static final String COMPACTED = "secret-latest";
  private static final String KEY = "milena.encryption.key";
  private static final int RECORDS = 20;

  private StoredTiers() {}

  /** Makes the key file and the remote storage directory, before the nodes start. */
  static void prepare(Path directory) throws Exception {
    Files.createDirectory(directory.resolve(REMOTE));
    for (String key : List.of("first", "second")) {
      String file = directory.resolve(KEY_FILE).toString();
      milena("keys", "new", key, "--key-file", file);
    }
  }

  /** Broker settings that these topics need; none for the directory of an earlier release. */
  static Map<String, String> settings(Path directory) {
    return !Files.exists(directory.resolve(KEY_FILE))
        ? Map.of()
        : Map.of(
            "milena.encryption.key-file", directory.resolve(KEY_FILE).toString(),
            "milena.tier.store", directory.resolve(REMOTE).toString(),
            "milena.tier.upkeep.interval.ms", "1000",
            "remote.log.manager.task.interval.ms", "100",
            "log.retention.check.interval.ms", "100",
            "log.segment.delete.delay.ms", "0",
            "log.cleaner.backoff.ms", "100");
  }

  static void fill(String servers, short replicas) throws Exception {
    Map<String, String> tiered = Map.of("remote.storage.enable", "true", "local.retention.ms", "1");
    Map<String, String> encrypted = Map.of(KEY, "first");
    Map<String, String> both = new HashMap<>(tiered);
    both.putAll(encrypted);
    Map<String, String> compacted =
        Map.of(KEY, "first", "cleanup.policy", "compact", "max.compaction.lag.ms", "1");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("secret", 1, replicas).configs(encrypted),
                  new NewTopic("history", 1, replicas).configs(tiered),
                  new NewTopic("secret-history", 1, replicas).configs(both),
                  new NewTopic(COMPACTED, 1, replicas).configs(compacted)))
          .all()
          .get();
      write(admin, servers);
      for (String topic : ENCRYPTED) {
        set(admin, topic, KEY, "second");
      }
      write(admin, servers);
      Await.until(
          "compaction has removed records",
          () -> {
            StoredCluster.produce(servers, "none", COMPACTED, 1, 20);
            return firstOffset(servers) >= RECORDS;
          });
      // Or the facts would depend on when the cleaner runs.
      set(admin, COMPACTED, "max.compaction.lag.ms", Long.toString(Long.MAX_VALUE));
      set(admin, COMPACTED, "min.compaction.lag.ms", Long.toString(Long.MAX_VALUE / 2));
    }
  }

  /** Writes to each topic, and waits until the tiered records have left the leaders' disks. */
  static void write(Admin admin, String servers) throws Exception {
    for (String topic : List.of("secret", "history", "secret-history", COMPACTED)) {
      StoredCluster.produce(servers, "gzip", topic, RECORDS, 20);
    }
    for (String topic : TIERED) {
      long end = offset(admin, topic, OffsetSpec.latest());
      Await.until(
          topic + " is only in remote storage",
          () -> offset(admin, topic, OffsetSpec.earliestLocal()) == end);
    }
  }

  /** Copies the cluster, with all records encrypted. */
  static void backUp(Path directory, String servers) throws Exception {
    String backup = directory.resolve(BACKUP).toString();
    String keys = directory.resolve(KEY_FILE).toString();
    milena("backup", backup, "-b", servers, "--key", "second", "--key-file", keys);
  }

  /** Runs a command of the release that is on the class path, and returns its output. */
  static String milena(String... arguments) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(
            List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "milena.cli.Launch"));
    command.addAll(List.of(arguments));
    Process process = Programs.command(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(output, 0, process.waitFor());
    return output;
  }

  private static void set(Admin admin, String topic, String name, String value) throws Exception {
    List<AlterConfigOp> change = List.of(StoredCluster.set(name, value));
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), change))
        .all()
        .get();
  }

  private static long offset(Admin admin, String topic, OffsetSpec which) throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    return admin.listOffsets(Map.of(partition, which)).partitionResult(partition).get().offset();
  }

  private static long firstOffset(String servers) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(COMPACTED, 0)));
      var records = consumer.poll(Duration.ofSeconds(5));
      return records.isEmpty() ? -1 : records.iterator().next().offset();
    }
  }
}
