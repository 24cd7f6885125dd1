package milena.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import milena.chaos.Finding.Kind;
import milena.chaos.process.NodeProcess;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * Produces with acks=1. An acknowledged record may be missing in the end only if a broker has
 * reported that it set the record aside, or if a process was killed before it could.
 */
final class LeaderAcks {
  private static final String TOPIC = "acks-one";
  private static final int PARTITIONS = 3;
  private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  /** Longer than any fault keeps a record from the followers. */
  private static final long EXPOSED_NANOS = Duration.ofSeconds(30).toNanos();

  private static final Pattern REPORT =
      Pattern.compile("ecords of " + TOPIC + "-(\\d+) .* set aside offsets (\\d+) to (\\d+);");

  private record Acknowledgement(int partition, long offset, long nanos) {}

  private record Crash(long fromNanos, long toNanos) {}

  private final String servers;
  private final History history;
  private final Map<Long, Acknowledgement> acknowledged = new ConcurrentHashMap<>();
  private final List<Crash> crashes = new ArrayList<>();
  private volatile boolean isRunning = true;
  private Thread thread;

  LeaderAcks(String servers, History history) {
    this.servers = servers;
    this.history = history;
  }

  static NewTopic topic() {
    return new NewTopic(TOPIC, PARTITIONS, (short) 3);
  }

  void start() {
    thread = Clients.start(history, "chaos-acks-one", this::produce);
  }

  private void produce() {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "acks", "1", "reconnect.backoff.max.ms", 500);
    try (var producer = new KafkaProducer<>(config, new LongSerializer(), new LongSerializer())) {
      for (long n = 0; isRunning; n++) {
        long value = n;
        producer.send(
            new ProducerRecord<>(TOPIC, (int) (n % PARTITIONS), null, value),
            (sent, failure) -> {
              if (failure == null) {
                acknowledged.put(
                    value, new Acknowledgement(sent.partition(), sent.offset(), System.nanoTime()));
              }
            });
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /** Processes may have been killed from this time until now. */
  void onCrashSince(long fromNanos) {
    crashes.add(new Crash(fromNanos, System.nanoTime()));
  }

  /** Call it when all replicas are in sync. Returns a summary. */
  String finish(Iterable<NodeProcess> nodes) {
    isRunning = false;
    Clients.join(List.of(thread));
    int all = acknowledged.size();
    if (!removeStored()) {
      history.found(Kind.NO_PROGRESS, "in the end, " + TOPIC + " can't be read");
    }
    int missing = acknowledged.size();
    for (NodeProcess node : nodes) {
      for (MatchResult report : REPORT.matcher(node.output()).results().toList()) {
        acknowledged
            .values()
            .removeIf(
                each ->
                    each.partition == Integer.parseInt(report.group(1))
                        && each.offset >= Long.parseLong(report.group(2))
                        && each.offset <= Long.parseLong(report.group(3)));
      }
    }
    int unreported = acknowledged.size();
    acknowledged.values().stream()
        .filter(each -> crashes.stream().noneMatch(crash -> mayHaveTaken(crash, each)))
        .limit(10)
        .forEach(each -> history.found(Kind.LOST, "with acks=1, without a report: " + each));
    return "%d acknowledged with acks=1, of which %d were set aside and %d lost in crashes"
        .formatted(all, missing - unreported, unreported);
  }

  private static boolean mayHaveTaken(Crash crash, Acknowledgement record) {
    return crash.toNanos + EXPOSED_NANOS / 10 - record.nanos > 0
        && crash.fromNanos - record.nanos < EXPOSED_NANOS;
  }

  /** Reads up to the last acknowledged record of each partition; false if that takes too long. */
  private boolean removeStored() {
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(each -> new TopicPartition(TOPIC, each)).toList();
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    long last = acknowledged.keySet().stream().max(Long::compare).orElse(0L);
    try (var consumer =
        new KafkaConsumer<>(config, new LongDeserializer(), new LongDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long deadline = System.nanoTime() + Duration.ofMinutes(3).toNanos();
      while (LongStream.range(0, PARTITIONS).anyMatch(i -> acknowledged.containsKey(last - i))) {
        consumer.poll(Duration.ofMillis(500)).forEach(each -> acknowledged.remove(each.value()));
        if (System.nanoTime() - deadline > 0) {
          return false;
        }
      }
      return true;
    }
  }
}
