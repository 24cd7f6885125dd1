package milena.bench.load;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The stock clients for the rows of encrypted topics. One JVM serves all rows, so its code is
 * compiled once. It reads a command from each line of its input, and answers with JSON fields.
 */
public final class EncryptedTopicLoad {
  private static final int LATENCY_RATE = 5_000;
  private static final int LATENCY_BYTES = 1024;

  /** Topics take turns this often, so that the machine's noise meets all alike. */
  private static final int TURNS_A_SECOND = 10;

  /** Where the records of each topic's last "produce" begin. */
  private static final Map<String, Map<TopicPartition, Long>> STARTS = new HashMap<>();

  /** The CPU time of each thread that a process has had. */
  private static final Map<String, Map<File, Long>> THREAD_NANOS = new HashMap<>();

  /** A topic, and the processes that serve it: {@code TOPIC,SERVER,PID...}. */
  private record Target(String topic, String server, List<String> pids) {
    static Target of(String text) {
      List<String> parts = List.of(text.split(","));
      return new Target(parts.get(0), parts.get(1), parts.subList(2, parts.size()));
    }

    /**
     * CPU seconds so far, without the JIT's. Plain and encrypted topics share a JVM, which compiles
     * for one row while the next is measured.
     */
    double cpu() {
      long nanos = 0;
      for (String pid : pids) {
        Map<File, Long> threads = THREAD_NANOS.computeIfAbsent(pid, any -> new HashMap<>());
        for (File thread : new File("/proc/" + pid + "/task").listFiles()) {
          try {
            if (!Files.readString(thread.toPath().resolve("comm")).contains(" CompilerThre")) {
              String times = Files.readString(thread.toPath().resolve("schedstat"));
              threads.put(thread, Long.parseLong(times.split(" ")[0]));
            }
          } catch (IOException ended) {
            // Its last figure stays.
          }
        }
        nanos += threads.values().stream().mapToLong(Long::longValue).sum();
      }
      return nanos / 1e9;
    }
  }

  private EncryptedTopicLoad() {}

  public static void main(String[] none) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    for (String line = in.readLine(); line != null && !line.equals("end"); line = in.readLine()) {
      String[] words = line.split(" ");
      int number = Integer.parseInt(words[1]);
      Target target = Target.of(words[2]);
      List<String> more = List.of(words).subList(3, words.length);
      switch (words[0]) {
        case "create" -> create(target, number, settings(more));
        case "produce" -> produce(target, number, Integer.parseInt(words[3]), words[4]);
        case "consume" -> consume(target, number, words[3]);
        case "latency" -> latency(number, List.of(words).subList(2, words.length));
        case "compact" ->
            CompactionThroughput.main(new String[] {target.server, target.topic, words[1]});
        default -> throw new IllegalArgumentException(line);
      }
    }
  }

  private static Map<String, String> settings(List<String> pairs) {
    return pairs.stream().collect(Collectors.toMap(s -> s.split("=")[0], s -> s.split("=")[1]));
  }

  private static void create(Target target, int partitions, Map<String, String> settings)
      throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", target.server))) {
      NewTopic topic = new NewTopic(target.topic, partitions, (short) 1).configs(settings);
      admin.createTopics(List.of(topic)).all().get();
    }
    System.out.println();
  }

  private static void produce(Target target, int count, int bytes, String batching) {
    try (var consumer = consumer(target, new Properties())) {
      STARTS.put(
          target.topic,
          consumer.endOffsets(
              consumer.partitionsFor(target.topic).stream()
                  .map(each -> new TopicPartition(target.topic, each.partition()))
                  .toList()));
    }
    List<Object> settings = new ArrayList<>(List.of("acks", "1", "enable.idempotence", false));
    if (batching.equals("large")) {
      settings.addAll(List.of("batch.size", 262_144, "linger.ms", 20));
    }
    byte[] value = new byte[bytes];
    try (var producer = ClientLatency.producer(target.server, settings.toArray())) {
      producer.partitionsFor(target.topic);
      double cpu = target.cpu();
      long start = System.nanoTime();
      Callback check = (metadata, failure) -> endAt(failure);
      for (int i = 0; i < count; i++) {
        producer.send(new ProducerRecord<>(target.topic, value), check);
      }
      producer.flush();
      print(count, (long) count * bytes, start, target.cpu() - cpu);
    }
  }

  /** Reads what the last "produce" wrote, with the socket buffer of Kafka's ConsumerPerformance. */
  private static void consume(Target target, int count, String settingsFile) throws IOException {
    Properties settings = new Properties();
    try (FileReader file = new FileReader(settingsFile)) {
      settings.load(file);
    }
    settings.put("receive.buffer.bytes", 2 << 20);
    try (var consumer = consumer(target, settings)) {
      Map<TopicPartition, Long> starts = STARTS.get(target.topic);
      consumer.endOffsets(starts.keySet()); // connects
      consumer.assign(starts.keySet());
      starts.forEach(consumer::seek);
      double cpu = target.cpu();
      long start = System.nanoTime();
      long bytes = 0;
      for (int read = 0; read < count; ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          bytes += record.value().length;
          read++;
        }
      }
      print(count, bytes, start, target.cpu() - cpu);
    }
  }

  private static KafkaConsumer<byte[], byte[]> consumer(Target target, Properties settings) {
    settings.put("bootstrap.servers", target.server);
    settings.put("fetch.max.wait.ms", 20); // closing waits for the last fetch
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private static void print(int count, long bytes, long startNanos, double cpuSeconds) {
    System.out.printf(
        "\"records_per_s\":%.0f,\"cpu_s_per_gb\":%.3f%n",
        count * 1e9 / (System.nanoTime() - startNanos), cpuSeconds * 1e9 / bytes);
  }

  /** Writes to each topic for so many seconds, and prints a line for each. */
  private static void latency(int seconds, List<String> targets) {
    List<Timed> all = targets.stream().map(Target::of).map(Timed::new).toList();
    for (int turn = -1; turn < seconds * TURNS_A_SECOND; turn++) {
      for (Timed each : all) {
        if (turn == 0) {
          each.took.begin();
          each.cpuSeconds = 0;
        }
        each.takeTurn();
      }
    }
    for (Timed each : all) {
      each.producer.close();
      System.out.printf(
          "\"cpu_us_per_record\":%.1f%s%n",
          each.cpuSeconds * 1e6 / each.took.count(), each.took.fields(""));
    }
  }

  /** A producer whose records are timed from send to acknowledgement. */
  private static final class Timed {
    private final Target target;
    private final KafkaProducer<byte[], byte[]> producer;
    private final LatencySamples took = new LatencySamples();
    private double cpuSeconds;

    Timed(Target target) {
      this.target = target;
      this.producer = ClientLatency.producer(target.server, "acks", "all", "linger.ms", 0);
    }

    void takeTurn() {
      byte[] value = new byte[LATENCY_BYTES];
      double before = target.cpu();
      FixedRate pace = new FixedRate(LATENCY_RATE);
      for (int i = 0; i < LATENCY_RATE / TURNS_A_SECOND; i++) {
        pace.await(i);
        long sent = System.nanoTime();
        producer.send(
            new ProducerRecord<>(target.topic, value),
            (metadata, failure) -> {
              endAt(failure);
              took.add(System.nanoTime() - sent);
            });
      }
      producer.flush();
      cpuSeconds += target.cpu() - before;
    }
  }

  /** A producer swallows what its callbacks throw. */
  private static void endAt(Exception failure) {
    if (failure != null) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
