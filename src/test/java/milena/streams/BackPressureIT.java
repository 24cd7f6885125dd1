package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.NotUsed;
import akka.stream.Attributes;
import akka.stream.KillSwitches;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Back-pressure when one end of a stream stalls. */
@Category(Slow.class)
public class BackPressureIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private static ProducerRecord<String, String> record(String topic, String value) {
    return new ProducerRecord<>(topic, value);
  }

  @Test
  public void aStalledSinkStopsReading() throws Exception {
    String topic = STREAMS.topic(1);
    String value = "x".repeat(10_000);
    await(STREAMS.write(topic, Collections.nCopies(6_000, value)));
    CountingLink link = new CountingLink(STREAMS.node().brokers(), false);
    long before = usedMemory();
    SinkQueueWithCancel<ConsumerRecord<String, String>> queue =
        Consumer.plainSource(
                ConsumerSettings.create(
                        link.brokers(), new StringDeserializer(), new StringDeserializer())
                    .withProperty("auto.offset.reset", "earliest"),
                Subscriptions.assignment(new TopicPartition(topic, 0)))
            .runWith(
                Sink.<ConsumerRecord<String, String>>queue()
                    .withAttributes(Attributes.inputBuffer(1, 1)),
                STREAMS.system());
    for (int i = 0; i < 10; i++) {
      assertTrue(await(queue.pull()).isPresent());
    }
    until("one chunk is ahead", () -> link.reads.get() >= 2);
    // Records keep arriving: for a second here, for a minute in the long run.
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Boolean.getBoolean("long") ? 60 : 1);
    do {
      await(STREAMS.write(topic, Collections.nCopies(500, value)));
      long grown = usedMemory() - before;
      assertTrue("60 MB are there, and so much is held: " + grown, grown < 20_000_000);
      assertEquals("one chunk is being delivered and one is ahead", 2, link.reads.get());
    } while (System.nanoTime() - end < 0);
    queue.cancel();
  }

  /** The memory in use after garbage collection. */
  private static long usedMemory() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  @Test
  public void readsAreLimitedByTheSourceAndTheBroker() throws Exception {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      values.add(i + "x".repeat(10_000));
    }
    try (DisposableBroker broker =
        DisposableBroker.with().config("fetch.max.bytes", "70000").topic("bounded", 1).start()) {
      Brokers brokers = broker.node().brokers();
      writeInBatchesOfOne(brokers, values);
      CountingLink byReader = new CountingLink(brokers, false);
      assertEquals(values, readBounded(byReader, "50000", 40));
      assertTrue("" + byReader.largestResponse, byReader.largestResponse.get() <= 50_000);
      CountingLink byBroker = new CountingLink(brokers, false);
      assertEquals(values, readBounded(byBroker, "1000000", 40));
      assertTrue("" + byBroker.largestResponse, byBroker.largestResponse.get() <= 70_000);
      String large = "y".repeat(100_000);
      writeInBatchesOfOne(brokers, List.of(large));
      values.add(large);
      CountingLink whole = new CountingLink(brokers, false);
      assertEquals("a larger batch comes all the same", values, readBounded(whole, "1", 41));
      assertTrue("" + whole.largestResponse, whole.largestResponse.get() < 110_000);
      assertTrue("each by itself", whole.reads.get() >= 41);
    }
  }

  @Test
  public void partitionsThatAreReadInStepDoNotRefetchForEachRecord() throws Exception {
    String topic = STREAMS.topic(4);
    List<String> values = IntStream.range(0, 600).mapToObj(i -> i + "x".repeat(50)).toList();
    for (int partition = 0; partition < 4; partition++) {
      int to = partition;
      await(
          Source.from(values)
              .map(value -> new ProducerRecord<String, String>(topic, to, null, value))
              .runWith(Producer.plainSink(STREAMS.producing()), STREAMS.system()));
    }

    // Only three of the reads fit, and each eviction takes half a second.
    List<List<String>> rows =
        await(
            Consumer.plainPartitionedSource(
                    STREAMS
                        .consuming()
                        .withGroupId(topic)
                        .withProperty("fetch.max.bytes", "100000"),
                    Subscriptions.topics(topic))
                .map(pair -> pair.second().map(ConsumerRecord::value))
                .grouped(4)
                .flatMapConcat(all -> Source.<String>zipN(List.copyOf(all)))
                .take(values.size())
                .runWith(Sink.seq(), STREAMS.system()));

    assertEquals(values.stream().map(value -> Collections.nCopies(4, value)).toList(), rows);
  }

  @Test
  public void recordsAboveTheBudgetFlowPastStalledAndUnreadPartitions() throws Exception {
    String topic = STREAMS.topic(5);
    List<String> values =
        IntStream.range(0, 40)
            .mapToObj(i -> i + "x".repeat(i % 10 == 9 ? 300_000 : 1_000))
            .toList();
    await(
        Source.range(0, 4)
            .mapConcat(
                partition ->
                    values.stream()
                        .map(
                            value ->
                                new ProducerRecord<String, String>(topic, partition, null, value))
                        .toList())
            .runWith(Producer.plainSink(STREAMS.producing()), STREAMS.system()));
    try (Brokers port = Brokers.connect(STREAMS.node().bootstrapServers())) {
      for (Brokers brokers : List.of(STREAMS.node().brokers(), port)) {
        BlockingQueue<Source<String, NotUsed>> partitions = new LinkedBlockingQueue<>();
        var control =
            Consumer.plainPartitionedSource(
                    STREAMS
                        .consuming()
                        .withBrokers(brokers)
                        .withGroupId(topic + (brokers == port))
                        .withProperty("fetch.max.bytes", "100000"),
                    Subscriptions.topics(topic))
                .to(Sink.foreach(pair -> partitions.add(pair.second().map(ConsumerRecord::value))))
                .run(STREAMS.system());
        until("all are assigned", () -> partitions.size() == 5);
        var stalled =
            partitions
                .remove()
                .runWith(
                    Sink.<String>queue().withAttributes(Attributes.inputBuffer(1, 1)),
                    STREAMS.system());
        assertEquals(values.get(0), await(stalled.pull()).orElseThrow());
        // Its source is emitted again, and stays unread with the rest of its chunk.
        await(partitions.remove().runWith(Sink.head(), STREAMS.system()));
        var flowing =
            Stream.generate(partitions::remove)
                .limit(2)
                .map(each -> each.take(40).runWith(Sink.seq(), STREAMS.system()))
                .toList();
        for (var each : flowing) {
          assertTrue("all in order", values.equals(await(each)));
        }
        for (String value : values.subList(1, 40)) {
          assertTrue(
              "it continues where it was", value.equals(await(stalled.pull()).orElseThrow()));
        }
        await(control.shutdown());
      }
    }
  }

  private static void writeInBatchesOfOne(Brokers brokers, List<String> values) throws Exception {
    await(
        Source.from(values)
            .map(value -> record("bounded", value))
            .runWith(
                Producer.plainSink(STREAMS.producing(brokers).withProperty("batch.size", "12000")),
                STREAMS.system()));
  }

  private static List<String> readBounded(CountingLink link, String maxBytes, int count)
      throws Exception {
    return await(
        Consumer.plainSource(
                ConsumerSettings.create(
                        link.brokers(), new StringDeserializer(), new StringDeserializer())
                    .withProperty("auto.offset.reset", "earliest")
                    .withProperty("max.partition.fetch.bytes", maxBytes),
                Subscriptions.assignment(new TopicPartition("bounded", 0)))
            .map(ConsumerRecord::value)
            .take(count)
            .runWith(Sink.seq(), STREAMS.system()));
  }

  @Test
  public void aStalledBrokerStopsTheSource() throws Exception {
    String topic = STREAMS.topic(2);
    Brokers stalled = new CountingLink(STREAMS.node().brokers(), true).brokers();
    AtomicInteger taken = new AtomicInteger();
    UniqueKillSwitch end =
        Source.repeat("x".repeat(1_000))
            .viaMat(KillSwitches.single(), Keep.right())
            .map(
                value -> {
                  taken.incrementAndGet();
                  return record(topic, value);
                })
            .to(
                Producer.plainSink(
                    STREAMS.producing(stalled).withProperty("buffer.memory", "1000000")))
            .run(STREAMS.system());
    until("the buffer is full", () -> taken.get() >= 950);
    // The other partitions continue.
    await(STREAMS.write(STREAMS.topic(1), Collections.nCopies(5_000, "y".repeat(1_000))));
    assertTrue("it took no more than fits: " + taken.get(), taken.get() <= 1_020);
    end.abort(new IllegalStateException("over"));
  }

  @Test
  public void recordsWaitForTheirLingerTime() throws Exception {
    String topic = STREAMS.topic(1);
    assertEquals("all in one batch", 1, writesOfTen(topic, "linger.ms", "60000"));
    assertTrue("some at once", writesOfTen(topic, "linger.ms", "0") > 1);
    assertTrue(
        "none waits while nothing can come",
        writesOfTen(topic, "linger.ms", "60000", "buffer.memory", "1") == 10);
  }

  /** Writes ten records, one every 20 ms. The end of the stream sends the rest at once. */
  private static int writesOfTen(String topic, String... properties) throws Exception {
    CountingLink link = new CountingLink(STREAMS.node().brokers(), false);
    ProducerSettings<String, String> settings = STREAMS.producing(link.brokers());
    for (int i = 0; i < properties.length; i += 2) {
      settings = settings.withProperty(properties[i], properties[i + 1]);
    }
    await(
        Source.range(1, 10)
            .throttle(1, Duration.ofMillis(20))
            .map(i -> record(topic, "v" + i))
            .runWith(Producer.plainSink(settings), STREAMS.system()));
    return link.writes.get();
  }

  @Test
  public void recordsAreSentAfterTheirLingerTime() throws Exception {
    String topic = STREAMS.topic(1);
    CountingLink link = new CountingLink(STREAMS.node().brokers(), false);
    long began = System.nanoTime();
    UniqueKillSwitch end =
        Source.single("only")
            .concat(Source.maybe())
            .viaMat(KillSwitches.single(), Keep.right())
            .map(value -> record(topic, value))
            .to(
                Producer.plainSink(
                    STREAMS.producing(link.brokers()).withProperty("linger.ms", "200")))
            .run(STREAMS.system());
    until("it has left", () -> link.writes.get() == 1);
    assertTrue("not sooner", System.nanoTime() - began >= TimeUnit.MILLISECONDS.toNanos(200));
    end.shutdown();
  }
}
