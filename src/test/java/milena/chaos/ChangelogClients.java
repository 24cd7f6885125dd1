package milena.chaos;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import milena.chaos.ChangelogHistory.Entry;
import milena.chaos.Finding.Kind;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Writes a topic that is compacted and expires, as the changelog of a window in Kafka Streams does,
 * and reads it from its start again and again.
 */
final class ChangelogClients {
  static final String TOPIC = "changelog";

  static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));

  /** Compactions are frequent and slow, so that retention and faults meet them. */
  static final Map<String, String> NODE_SETTINGS =
      Map.of(
          "log.retention.check.interval.ms", "1000",
          "log.cleaner.backoff.ms", "500",
          "log.cleaner.io.max.bytes.per.second", "2000000");

  private static final int RECORDS_PER_SECOND = 40;
  private static final int VALUE_BYTES = 8_000;
  private static final int BUSY_KEYS = 10;

  private final String servers;
  private final History history;
  private final List<ChangelogHistory> histories;
  private final List<Thread> threads = new ArrayList<>();
  private final ExpiredBatches expired = new ExpiredBatches();
  private volatile boolean goOn = true;
  private volatile int scans;
  private volatile int compactedScans;
  private volatile long expiredRecords;

  ChangelogClients(String servers, History history) {
    this.servers = servers;
    this.history = history;
    this.histories =
        PARTITIONS.stream().map(at -> new ChangelogHistory(history, at.toString())).toList();
  }

  static NewTopic topic() {
    Map<String, String> settings = new HashMap<>(EncryptedTopics.settingsOf(TOPIC));
    settings.put("cleanup.policy", "compact,delete");
    settings.put("retention.ms", "" + ChangelogHistory.RETENTION_MS);
    settings.put("segment.ms", "2000");
    settings.put("min.cleanable.dirty.ratio", "0.1");
    settings.put("file.delete.delay.ms", "0");
    return new NewTopic(TOPIC, PARTITIONS.size(), (short) 3).configs(settings);
  }

  void start(Random random) {
    threads.add(Clients.start(history, "changelog-writer", () -> write(random)));
    threads.add(Clients.start(history, "changelog-reader", this::read));
  }

  /** Half of the records replace one of a few keys; each of the others has its own. */
  private void write(Random random) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "reconnect.backoff.max.ms", 500);
    try (var producer =
        new KafkaProducer<>(config, new IntegerSerializer(), new ByteArraySerializer())) {
      for (int n = 1; goOn; n++) {
        int key = random.nextBoolean() ? -random.nextInt(BUSY_KEYS) : n;
        send(producer, random.nextInt(PARTITIONS.size()), key, n);
        LockSupport.parkNanos(1_000_000_000L / RECORDS_PER_SECOND);
      }
    }
  }

  private void send(KafkaProducer<Integer, byte[]> producer, int partition, int key, long number) {
    ChangelogHistory changelog = histories.get(partition);
    changelog.sending(key, number);
    byte[] value = EncryptedTopics.value(number, TOPIC, VALUE_BYTES);
    long sentNanos = System.nanoTime();
    producer.send(
        new ProducerRecord<>(TOPIC, partition, key, value),
        (sent, problem) -> {
          if (problem == null) {
            changelog.acknowledged(new Entry(sent.offset(), key, number, sent.timestamp()));
          } else if (!expired.hasExpired(PARTITIONS.get(partition), problem, sentNanos)) {
            history.found(Kind.CLIENT_ERROR, "the changelog's producer is told " + problem);
          }
        });
  }

  private void read() {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            servers,
            "auto.offset.reset",
            "earliest",
            "reconnect.backoff.max.ms",
            500,
            "default.api.timeout.ms",
            10_000,
            "fetch.max.wait.ms",
            100);
    try (var consumer =
        new KafkaConsumer<>(config, new IntegerDeserializer(), new ByteArrayDeserializer())) {
      for (int turn = 0; goOn; turn++) {
        try {
          scan(consumer, PARTITIONS.get(turn % PARTITIONS.size()));
        } catch (TimeoutException fault) {
          // The next scan starts over.
        }
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      }
    }
  }

  private void scan(KafkaConsumer<Integer, byte[]> consumer, TopicPartition at) {
    ChangelogHistory.Scan scan = histories.get(at.partition()).scan(System.currentTimeMillis());
    long end = consumer.endOffsets(List.of(at)).get(at);
    consumer.assign(List.of(at));
    consumer.seekToBeginning(List.of(at));
    expiredRecords = Math.max(expiredRecords, consumer.position(at));
    while (consumer.position(at) < end) {
      if (!goOn) {
        return;
      }
      for (ConsumerRecord<Integer, byte[]> record : consumer.poll(Duration.ofMillis(200))) {
        scan.read(
            new Entry(
                record.offset(),
                record.key(),
                ByteBuffer.wrap(record.value()).getLong(),
                record.timestamp()));
      }
    }
    compactedScans += scan.end(System.currentTimeMillis()) ? 1 : 0;
    scans++;
  }

  /** How often a partition was read to its end so far. */
  int scans() {
    return scans;
  }

  /** Whether the scans have shown both compaction and retention at work. */
  boolean wasCleaned() {
    return compactedScans > 0 && expiredRecords > 0;
  }

  void stop() {
    goOn = false;
    Clients.join(threads);
  }

  String told() {
    return "%d scans of the changelog, %d of them compacted, expired up to %d"
        .formatted(scans, compactedScans, expiredRecords);
  }
}
