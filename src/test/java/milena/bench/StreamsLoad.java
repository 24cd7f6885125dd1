package milena.bench;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.MilenaClient;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Streams beside Alpakka Kafka on the same node: each writes so many records to a topic of six
 * partitions and reads them again, in turns. The node is in this JVM unless bootstrap servers are
 * given. Prints a line of JSON for each turn.
 *
 * <pre>java ... milena.bench.StreamsLoad records bytes rounds [bootstrap servers]</pre>
 */
public final class StreamsLoad {
  private static final int PARTITIONS = 6;

  private StreamsLoad() {}

  /** Who writes and reads. */
  private interface Side {
    CompletionStage<Done> write(Source<ProducerRecord<byte[], byte[]>, ?> records);

    CompletionStage<Long> read(Set<TopicPartition> partitions, long count);
  }

  private record Streams(Brokers brokers, ActorSystem system) implements Side {
    @Override
    public CompletionStage<Done> write(Source<ProducerRecord<byte[], byte[]>, ?> records) {
      return records.runWith(
          Producer.plainSink(
              ProducerSettings.create(
                  brokers, new ByteArraySerializer(), new ByteArraySerializer())),
          system);
    }

    @Override
    public CompletionStage<Long> read(Set<TopicPartition> partitions, long count) {
      return Consumer.plainSource(
              ConsumerSettings.create(
                      brokers, new ByteArrayDeserializer(), new ByteArrayDeserializer())
                  .withProperty("auto.offset.reset", "earliest"),
              Subscriptions.assignment(partitions))
          .take(count)
          .runWith(
              Sink.<Long, org.apache.kafka.clients.consumer.ConsumerRecord<byte[], byte[]>>fold(
                  0L, (sum, record) -> sum + record.serializedValueSize()),
              system);
    }
  }

  private record Alpakka(String bootstrapServers, ActorSystem system) implements Side {
    @Override
    public CompletionStage<Done> write(Source<ProducerRecord<byte[], byte[]>, ?> records) {
      return records.runWith(
          akka.kafka.javadsl.Producer.plainSink(
              akka.kafka.ProducerSettings.create(
                      system, new ByteArraySerializer(), new ByteArraySerializer())
                  .withBootstrapServers(bootstrapServers)
                  .withProperty("batch.size", "65536")),
          system);
    }

    @Override
    public CompletionStage<Long> read(Set<TopicPartition> partitions, long count) {
      return akka.kafka.javadsl.Consumer.plainSource(
              akka.kafka.ConsumerSettings.create(
                      system, new ByteArrayDeserializer(), new ByteArrayDeserializer())
                  .withBootstrapServers(bootstrapServers)
                  .withProperty("auto.offset.reset", "earliest")
                  .withStopTimeout(java.time.Duration.ZERO),
              akka.kafka.Subscriptions.assignment(partitions))
          .take(count)
          .runWith(
              Sink.<Long, org.apache.kafka.clients.consumer.ConsumerRecord<byte[], byte[]>>fold(
                  0L, (sum, record) -> sum + record.serializedValueSize()),
              system);
    }
  }

  public static void main(String[] args) throws Exception {
    ActorSystem system =
        ActorSystem.create(
            "load",
            ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = WARNING")
                .withFallback(ConfigFactory.load()));
    Load load =
        new Load(Integer.parseInt(args[0]), Integer.parseInt(args[1]), Integer.parseInt(args[2]));
    try {
      if (args.length > 3) {
        overThePort(load, args[3], system);
      } else {
        insideTheCluster(load, system);
      }
    } finally {
      system.terminate();
    }
    System.exit(0);
  }

  private static void insideTheCluster(Load load, ActorSystem system) throws Exception {
    Path directory = Files.createTempDirectory("milena-streams-load");
    try (MilenaNode node = MilenaNode.builder().dataDir(directory).start();
        MilenaClient client = MilenaClient.join(node.memberAddress())) {
      Map<String, Side> sides = new LinkedHashMap<>();
      sides.put("milena, in the node", new Streams(node.brokers(), system));
      sides.put("milena, client", new Streams(client.brokers(), system));
      sides.put("alpakka", new Alpakka(node.bootstrapServers(), system));
      load.run("streams: ", sides, node.bootstrapServers());
    }
  }

  private static void overThePort(Load load, String servers, ActorSystem system) throws Exception {
    try (Brokers brokers = Brokers.connect(servers)) {
      Map<String, Side> sides = new LinkedHashMap<>();
      sides.put("milena, Kafka port", new Streams(brokers, system));
      sides.put("alpakka", new Alpakka(servers, system));
      load.run("streams: Kafka port, ", sides, servers);
    }
  }

  /** The time since some start, and the CPU time of this JVM. */
  private record Clocks(long nanos, long cpuNanos) {
    static Clocks now() {
      return new Clocks(
          System.nanoTime(),
          ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos());
    }
  }

  private record Load(int records, int bytes, int rounds) {
    /** Round 0 only warms the JVMs. The first side changes from round to round. */
    void run(String row, Map<String, Side> sides, String servers) throws Exception {
      List<String> names = new ArrayList<>(sides.keySet());
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
        for (int round = 0; round <= rounds; round++) {
          for (String name : names) {
            String topic = name.replaceAll("[^a-z]", "") + "-" + bytes + "-" + round;
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
            String figures = measure(sides.get(name), topic);
            if (round > 0) {
              System.out.printf(
                  "{\"system\":\"%s\",\"row\":\"%s%d B\",%s}%n", name, row, bytes, figures);
            }
            admin.deleteTopics(List.of(topic)).all().get();
          }
          Collections.rotate(names, 1);
        }
      }
    }

    private String measure(Side side, String topic) throws Exception {
      byte[] value = new byte[bytes];
      Set<TopicPartition> partitions =
          IntStream.range(0, PARTITIONS)
              .mapToObj(i -> new TopicPartition(topic, i))
              .collect(Collectors.toSet());
      Clocks began = Clocks.now();
      await(
          side.write(
              Source.range(1, records)
                  .map(i -> new ProducerRecord<>(topic, i % PARTITIONS, null, value))));
      Clocks written = Clocks.now();
      long sum = await(side.read(partitions, records));
      Clocks read = Clocks.now();
      if (sum != (long) records * bytes) {
        throw new IllegalStateException("Not all was read: " + sum);
      }
      return figures("written", began, written) + "," + figures("read", written, read);
    }

    private String figures(String name, Clocks from, Clocks to) {
      return String.format(
          Locale.ROOT,
          "\"%s_per_s\":%.0f,\"%s_cpu_s\":%.2f",
          name,
          records * 1e9 / (to.nanos() - from.nanos()),
          name,
          (to.cpuNanos() - from.cpuNanos()) / 1e9);
    }
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(120, TimeUnit.SECONDS);
  }
}
