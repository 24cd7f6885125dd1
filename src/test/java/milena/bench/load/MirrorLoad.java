package milena.bench.load;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The loads of bench/mirror.sh. A measurement prints its JSON fields. */
public final class MirrorLoad {
  private static final int RECORD_BYTES = 1024;
  private static final int RECORDS_PER_SECOND = 5_000;

  private MirrorLoad() {}

  /** Takes the load, the source, a topic and a size; measurements also the destination and pids. */
  public static void main(String[] args) throws Exception {
    String source = args[1];
    String topic = args[2];
    int size = Integer.parseInt(args[3]);
    switch (args[0]) {
      case "groups" -> createGroups(source, topic, size);
      case "drain" -> drain(source, args[4], topic, size, new BrokerProcesses(args[5]));
      case "latency" -> latency(source, args[4], topic, size);
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  /** Half of each record is random, so lz4 halves its size. */
  private static byte[] value() {
    byte[] random = new byte[RECORD_BYTES / 2];
    ThreadLocalRandom.current().nextBytes(random);
    return Arrays.copyOf(random, RECORD_BYTES);
  }

  private static void fill(String source, String topic, int records) {
    try (var producer =
        ClientLatency.producer(source, "compression.type", "lz4", "batch.size", 64 << 10)) {
      for (int i = 0; i < records; i++) {
        producer.send(new ProducerRecord<>(topic, value()));
      }
    }
  }

  private static void createGroups(String source, String topic, int groups) throws Exception {
    try (Admin admin = Admin.create(ClientLatency.config(source))) {
      for (int i = 0; i < groups; i++) {
        admin
            .alterConsumerGroupOffsets(
                "group-" + i, Map.of(new TopicPartition(topic, i), new OffsetAndMetadata(1)))
            .all()
            .get();
      }
    }
  }

  /**
   * An open transaction hides the backlog from the running copier while it is written. The
   * measurement starts with the commit, so it includes no startup and no topic discovery.
   */
  private static void drain(
      String source, String destination, String topic, int records, BrokerProcesses copiers)
      throws Exception {
    try (var consumer = consumer(destination);
        var blocker =
            ClientLatency.producer(
                source, "transactional.id", topic, "transaction.timeout.ms", 600_000)) {
      List<TopicPartition> partitions = awaitTopic(consumer, topic);
      blocker.initTransactions();
      blocker.beginTransaction();
      for (TopicPartition each : partitions) {
        blocker.send(new ProducerRecord<>(topic, each.partition(), null, value())).get();
      }
      fill(source, topic, records);
      long first = awaitRecords(consumer, partitions, 0);
      double startCpu = copiers.cpu();
      long startNanos = System.nanoTime();
      blocker.commitTransaction();
      awaitRecords(consumer, partitions, first + records);
      double megabytes = records / 1e6 * RECORD_BYTES;
      System.out.printf(
          Locale.ROOT,
          "\"mb_per_s\":%.1f,\"cpu_s_per_gb\":%.2f%n",
          megabytes * 1e9 / (System.nanoTime() - startNanos),
          (copiers.cpu() - startCpu) * 1000 / megabytes);
    }
  }

  /** From the source's acknowledgement to a consumer at the destination, after an equal warm-up. */
  private static void latency(String source, String destination, String topic, int seconds)
      throws Exception {
    int count = 2 * seconds * RECORDS_PER_SECOND;
    long[] acknowledgedNanos = new long[count];
    long[] consumedNanos = new long[count];
    try (var producer = ClientLatency.producer(source, "compression.type", "lz4");
        var consumer = consumer(destination)) {
      List<TopicPartition> partitions = awaitTopic(consumer, topic);
      long start = producer.send(new ProducerRecord<>(topic, value())).get().offset() + 1;
      awaitRecords(consumer, partitions, start);
      consumer.assign(partitions);
      consumer.seek(partitions.get(0), start);
      CompletableFuture.runAsync(
          () -> {
            FixedRate rate = new FixedRate(RECORDS_PER_SECOND);
            for (int i = 0; i < count; i++) {
              int index = i;
              rate.await(i);
              producer.send(
                  new ProducerRecord<>(topic, value()),
                  (sent, failure) -> acknowledgedNanos[index] = System.nanoTime());
            }
          });
      for (int next = 0; next < count; ) {
        int end = next + consumer.poll(Duration.ofSeconds(1)).count();
        Arrays.fill(consumedNanos, next, end, System.nanoTime());
        next = end;
      }
    }
    LatencySamples samples = new LatencySamples();
    samples.begin();
    for (int i = count / 2; i < count; i++) {
      samples.add(consumedNanos[i] - acknowledgedNanos[i]);
    }
    System.out.println(samples.fields("").substring(1));
  }

  private static KafkaConsumer<byte[], byte[]> consumer(String server) {
    return new KafkaConsumer<>(
        ClientLatency.config(server), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private static List<TopicPartition> awaitTopic(KafkaConsumer<?, ?> consumer, String topic)
      throws InterruptedException {
    while (consumer.partitionsFor(topic).isEmpty()) {
      Thread.sleep(20);
    }
    return consumer.partitionsFor(topic).stream()
        .map(each -> new TopicPartition(topic, each.partition()))
        .toList();
  }

  private static long awaitRecords(
      KafkaConsumer<?, ?> consumer, List<TopicPartition> partitions, long wanted)
      throws InterruptedException {
    while (true) {
      long copied = consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum();
      if (copied >= wanted) {
        return copied;
      }
      Thread.sleep(20);
    }
  }
}
