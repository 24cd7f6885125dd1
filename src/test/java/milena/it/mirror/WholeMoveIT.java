package milena.it.mirror;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Installed;
import milena.it.fixture.Read;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Follows docs/moving-in.md from a running Apache Kafka to a finished move, under load. */
@Category(Slow.class)
public class WholeMoveIT extends JUnitSuite {
  private static final String ORDERS = "shop-orders";
  private static final String COUNTER = "shop-counter";
  private static final TopicPartition COUNTS = new TopicPartition("shop-counts", 0);
  private static final int PARTITIONS = 3;
  private static final int RECORDS_PER_STEP = 500;
  private static final long SEND_INTERVAL_MS = 2;

  @Rule public final MirrorClusters clusters = new MirrorClusters();

  private final AtomicInteger produced = new AtomicInteger();
  private final Map<String, List<String>> consumed =
      Map.of(
          "classic",
          new ArrayList<>(),
          "consumer",
          new ArrayList<>(),
          "librdkafka",
          new ArrayList<>());

  @Test
  public void noClientSkipsOrRepeatsARecord() throws Exception {
    Installed.requireModule("confluent_kafka", "python3-confluent-kafka");
    MirrorSide kafka =
        clusters.side(clusters.process(TestBroker.Kind.APACHE_KAFKA, Map.of()).bootstrapServers());
    MirrorSide milena =
        clusters.side(clusters.milena(MilenaCluster.builder().nodes(3)).bootstrapServers());
    kafka.createTopic(ORDERS, PARTITIONS, Map.of());
    kafka.createTopic(COUNTS.topic(), 1, Map.of());

    try (Orders orders = new Orders(kafka)) {
      try (KafkaStreams counter = counter(kafka)) {
        counter.start();
        Await.until("the application has counted", () -> kafka.end(COUNTS) > RECORDS_PER_STEP);
        clusters.startMirror("shop", kafka, milena);
        consumed.keySet().forEach(group -> consume(kafka, group, RECORDS_PER_STEP));
        // These groups move before the promotion, and the others after it.
        for (String group : List.of("consumer", "librdkafka")) {
          awaitGroup(milena, group);
          consume(milena, group, RECORDS_PER_STEP);
        }
      }
      orders.awaitMore();
    }
    awaitGroup(milena, COUNTER);
    milena.mirror("promote", "shop", "--all", "--timeout", "180s").printed("Nothing is missing");
    milena.awaitSameAs(kafka, Read.partitions(ORDERS, PARTITIONS));

    try (KafkaStreams counter = counter(milena);
        var counts = milena.consumer()) {
      counter.start();
      try (Orders orders = new Orders(milena)) {
        orders.awaitMore();
      }
      awaitGroup(milena, "classic");
      milena.mirror("end", "shop").succeeded();
      consumed.forEach(
          (group, values) -> {
            consume(milena, group, produced.get() - values.size());
            assertEquals(group, produced.get(), Set.copyOf(values).size());
          });
      counts.assign(List.of(COUNTS));
      var counted = Read.exactly(produced.get(), counts);
      assertEquals(produced.get(), counted.stream().map(ConsumerRecord::key).distinct().count());
      assertEquals(
          IntStream.rangeClosed(1, produced.get()).mapToObj(Integer::toString).toList(),
          Read.values(counted));
    }
  }

  private static void awaitGroup(MirrorSide milena, String group) {
    milena.mirror("wait", "shop", "--group", group, "--timeout", "180s").succeeded();
  }

  /** Joins the group, which is named after its protocol or library; reads, commits and leaves. */
  private void consume(MirrorSide side, String group, int count) {
    if (group.equals("librdkafka")) {
      String script = TestBroker.PROJECT + "/src/test/python/read_in_group.py";
      List<String> command =
          List.of(Installed.PYTHON, script, side.bootstrapServers(), group, ORDERS, "" + count);
      consumed.get(group).addAll(StockTool.run("", command).succeeded().lines().toList());
      return;
    }
    try (var consumer = side.consumer("group.id", group, "group.protocol", group)) {
      consumer.subscribe(List.of(ORDERS));
      List<String> values = consumed.get(group);
      int target = values.size() + count;
      Await.until(
          group + " has " + target + " records",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= target;
          });
      consumer.commitSync();
    }
  }

  /** Numbers the orders exactly once, with a repartition topic and a changelog. */
  private KafkaStreams counter(MirrorSide side) throws IOException {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream(ORDERS)
        .groupBy((key, order) -> "all")
        .aggregate(
            () -> "none 0",
            (key, order, last) -> order + " " + (Integer.parseInt(last.split(" ")[1]) + 1),
            Materialized.<String, String>as(Stores.inMemoryKeyValueStore("last"))
                .withCachingDisabled())
        .toStream()
        .map((key, last) -> KeyValue.pair(last.split(" ")[0], last.split(" ")[1]))
        .to(COUNTS.topic());
    Properties config = BrokerRule.config(side.bootstrapServers());
    config.put("application.id", COUNTER);
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    config.put("state.dir", clusters.newFolder().toString());
    config.put("repartition.purge.interval.ms", "1000");
    // Kafka Streams does not leave its group when it closes.
    config.put("session.timeout.ms", "6000");
    config.put("heartbeat.interval.ms", "500");
    return new KafkaStreams(builder.build(), config);
  }

  /** Produces numbered orders at a fixed rate until it is closed. */
  private final class Orders implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final KafkaProducer<String, String> producer;
    private final Future<?> sending;

    Orders(MirrorSide side) {
      producer = side.producer("compression.type", "lz4", "linger.ms", 20);
      sending =
          timer.scheduleWithFixedDelay(this::send, 0, SEND_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void send() {
      String order = "" + produced.incrementAndGet();
      producer.send(new ProducerRecord<>(ORDERS, order, order));
    }

    void awaitMore() {
      int target = produced.get() + RECORDS_PER_STEP;
      Await.until("more orders are produced", () -> produced.get() >= target);
    }

    @Override
    public void close() {
      sending.cancel(false);
      CompletableFuture.runAsync(producer::close, timer).join();
      timer.shutdown();
    }
  }
}
