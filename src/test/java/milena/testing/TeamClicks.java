package milena.testing;

import static org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.REPLACE_THREAD;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TimeWindows;

/**
 * Kafka Streams with {@code exactly_once_v2} counts the clicks of two teams in windows: a join, a
 * repartition topic and a state store, whose results are only right if each click counts once.
 */
public final class TeamClicks {
  private static final List<String> USERS = List.of("ann", "bob", "cid", "dan", "eve", "fay");
  private static final int PARTITIONS = 2;
  private static final int CLICKS = 500;
  private static final long WINDOW_MS = 1000;

  /** After 1970, where the join's table has its records. */
  private static final long START_MS = 1_000_000;

  private final String servers;
  private final Map<String, Long> expected = new HashMap<>();

  /** Makes the topics, and the table of who is in which team. */
  public TeamClicks(String servers, int replicas) throws ExecutionException, InterruptedException {
    this.servers = servers;
    try (Admin admin = Admin.create(config())) {
      admin
          .createTopics(
              Stream.of("users", "clicks", "counts")
                  .map(name -> new NewTopic(name, PARTITIONS, (short) replicas))
                  .toList())
          .all()
          .get();
    }
    try (KafkaProducer<String, String> producer = producer()) {
      USERS.forEach(
          user -> producer.send(new ProducerRecord<>("users", null, 0L, user, teamOf(user))));
    }
  }

  private static String teamOf(String user) {
    return USERS.indexOf(user) % 2 == 0 ? "red" : "blue";
  }

  private static Topology topology() {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("clicks")
        .join(builder.<String, String>table("users"), (click, team) -> team)
        .groupBy((user, team) -> team)
        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(WINDOW_MS)))
        .count()
        .toStream()
        .map((window, count) -> KeyValue.pair(window.key() + window.window().start(), count))
        .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
    return builder.build();
  }

  /** Starts an instance, which restores its state from the cluster if the directory is empty. */
  public KafkaStreams start(Path state) {
    Properties config = config();
    config.put("application.id", "clicks-by-team");
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("state.dir", state.toString());
    config.put("commit.interval.ms", "50");
    config.put("num.stream.threads", "2");
    // The next instance waits as long for the partitions of the last.
    config.put("session.timeout.ms", "3000");
    config.put("heartbeat.interval.ms", "500");
    config.put("default.key.serde", Serdes.StringSerde.class.getName());
    config.put("default.value.serde", Serdes.StringSerde.class.getName());
    KafkaStreams streams = new KafkaStreams(topology(), config);
    // A transaction that was held up until its timeout ends its thread.
    streams.setUncaughtExceptionHandler(failure -> REPLACE_THREAD);
    streams.start();
    return streams;
  }

  /** Writes the clicks of one window; later windows have higher numbers. */
  public void click(int window) {
    long start = START_MS + window * WINDOW_MS;
    try (KafkaProducer<String, String> producer = producer()) {
      for (int i = 0; i < CLICKS; i++) {
        String user = USERS.get(i % USERS.size());
        producer.send(new ProducerRecord<>("clicks", null, start + i, user, "click"));
        expected.merge(teamOf(user) + start, 1L, Long::sum);
      }
    }
  }

  /**
   * Whether each click has been counted.
   *
   * @throws AssertionError when one was counted twice, or a count went back
   */
  public boolean areCounted() {
    Map<String, Long> counts = new HashMap<>();
    Properties config = config();
    config.put("isolation.level", "read_committed");
    try (KafkaConsumer<String, Long> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new LongDeserializer())) {
      List<TopicPartition> partitions =
          IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition("counts", i)).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
        consumer
            .poll(Duration.ofMillis(100))
            .forEach(
                record -> {
                  Long before = counts.put(record.key(), record.value());
                  if (before != null && before > record.value()
                      || record.value() > expected.get(record.key())) {
                    throw new AssertionError(
                        "%s of %s, after %s".formatted(record.value(), expected, before));
                  }
                });
      }
    }
    return counts.equals(expected);
  }

  private Properties config() {
    Properties config = new Properties();
    config.put("bootstrap.servers", servers);
    return config;
  }

  private KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer());
  }
}
