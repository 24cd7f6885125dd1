package milena.bench.streams;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Producer;
import akka.kafka.javadsl.Transactional;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs one round of the load that each input line names, and prints its figures. One JVM runs all
 * rounds, so that it stays warm.
 *
 * <pre>StreamLoad SERVERS BROKER-PID RECORDS SECONDS</pre>
 */
public final class StreamLoad {
  private static final byte[] VALUE = new byte[100];
  private static final int DEEP_PARTITIONS = 300;
  private static final int SPARSE_TOPICS = 200;
  private static final int SPARSE_RECORDS_PER_SECOND = 45;

  private final ActorSystem system = ActorSystem.create("load", ConfigFactory.defaultReference());
  private final String servers;
  private final ProcessHandle broker;
  private final int records;
  private final int seconds;

  // Written by a stream, and read after it has completed.
  private long firstRecordNanos;
  private int elements;

  private StreamLoad(String[] args) {
    servers = args[0];
    broker = ProcessHandle.of(Long.parseLong(args[1])).orElseThrow();
    records = Integer.parseInt(args[2]);
    seconds = Integer.parseInt(args[3]);
  }

  public static void main(String[] args) {
    try (Scanner lines = new Scanner(System.in)) {
      StreamLoad load = new StreamLoad(args);
      while (lines.hasNextLine()) {
        System.out.println(load.round(lines.nextLine()));
      }
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private String round(String name) throws Exception {
    return switch (name) {
      case "sink" -> sink("written");
      case "fill" -> sink("backlog");
      case "source" -> source();
      case "exactly-once" -> exactlyOnce();
      case "sparse" -> sparse();
      case "sink-heap" -> sinkHeap();
      case "fill-deep" -> fillDeep();
      case "source-heap" -> sourceHeap();
      default -> throw new IllegalArgumentException("Unknown load: " + name);
    };
  }

  private String sink(String topic) {
    Source.range(1, records)
        .via(timed(new CompletableFuture<>(), records))
        .map(i -> new ProducerRecord<byte[], byte[]>(topic, VALUE))
        .runWith(Producer.plainSink(producing()), system)
        .toCompletableFuture()
        .join();
    return throughput(records);
  }

  /** Each library has filled half of the backlog. */
  private String source() {
    CompletableFuture<Object> emitted = new CompletableFuture<>();
    return drain(
        emitted,
        Consumer.committableSource(consuming(), Subscriptions.topics("backlog"))
            .via(timed(emitted, 2 * records))
            .map(message -> message.committableOffset())
            .toMat(
                Committer.sink(CommitterSettings.create(system)), Consumer::createDrainingControl)
            .run(system));
  }

  private String exactlyOnce() {
    CompletableFuture<Object> emitted = new CompletableFuture<>();
    return drain(
        emitted,
        Transactional.source(consuming(), Subscriptions.topics("backlog"))
            .via(timed(emitted, records / 2))
            .map(
                message ->
                    ProducerMessage.single(
                        new ProducerRecord<byte[], byte[]>("written", message.record().value()),
                        message.partitionOffset()))
            .toMat(Transactional.sink(producing(), uniqueName()), Consumer::createDrainingControl)
            .run(system));
  }

  /** Starts the clock at the first element, and completes {@code reached} at this count. */
  private <T> Flow<T, T, NotUsed> timed(CompletableFuture<Object> reached, int count) {
    elements = 0;
    return Flow.fromFunction(
        element -> {
          if (++elements == 1) {
            firstRecordNanos = System.nanoTime();
          } else if (elements == count) {
            reached.complete(element);
          }
          return element;
        });
  }

  /** The time includes the last commit, but not the shutdown of the source. */
  private String drain(CompletableFuture<Object> emitted, Consumer.DrainingControl<?> stream) {
    var completion = stream.streamCompletion().toCompletableFuture();
    CompletableFuture.anyOf(emitted, completion).join();
    var closed = stream.drainAndShutdown(system.dispatcher());
    completion.join();
    String figures = throughput(elements);
    closed.toCompletableFuture().join();
    return figures;
  }

  private String throughput(int count) {
    return "\"records_per_s\":" + Math.round(count * 1e9 / (System.nanoTime() - firstRecordNanos));
  }

  /** Writes 6 MB to 1,000 partitions. */
  private String sinkHeap() throws InterruptedException {
    return peakHeap(
        () ->
            Source.range(1, 60_000)
                .map(
                    i ->
                        new ProducerRecord<>(
                            "wide", Integer.toString(i).getBytes(StandardCharsets.UTF_8), VALUE))
                .runWith(
                    Producer.plainSink(producing().withProperty("compression.type", "lz4")),
                    system));
  }

  /** Gives each partition 1 MB. */
  private String fillDeep() {
    int count = DEEP_PARTITIONS * 100;
    Source.range(0, count - 1)
        .via(timed(new CompletableFuture<>(), count))
        .map(i -> new ProducerRecord<byte[], byte[]>("deep", i / 100, null, new byte[10_000]))
        .runWith(Producer.plainSink(producing()), system)
        .toCompletableFuture()
        .join();
    return throughput(count);
  }

  /** Reads 100 records a second from that backlog. */
  private String sourceHeap() throws InterruptedException {
    return peakHeap(
        () ->
            Consumer.plainSource(consuming(), Subscriptions.topics("deep"))
                .throttle(100, Duration.ofSeconds(1))
                .take(100L * seconds)
                .run(system));
  }

  /** The most heap that is live during the stream, beyond what was live before. */
  private static String peakHeap(Supplier<CompletionStage<?>> stream) throws InterruptedException {
    Thread.sleep(2_000); // The clients of the last round close in the background.
    long before = liveBytes();
    long peak = before;
    CompletableFuture<?> ended = stream.get().toCompletableFuture();
    while (!ended.isDone()) {
      Thread.sleep(20);
      peak = Math.max(peak, liveBytes());
    }
    ended.join();
    return "\"heap_mib\":" + (peak - before) / (double) (1 << 20);
  }

  private static long liveBytes() {
    System.gc();
    // Unlike the present usage, this excludes what the stream has allocated since the collection.
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }

  /** One source reads 1,000 partitions, of which one gets records. */
  private String sparse() throws Exception {
    Set<String> topics =
        IntStream.range(0, SPARSE_TOPICS).mapToObj(i -> "sparse" + i).collect(Collectors.toSet());
    Semaphore received = new Semaphore(0);
    var source =
        Consumer.plainSource(
                consuming().withProperty("auto.offset.reset", "latest"),
                Subscriptions.topics(topics))
            .toMat(Sink.foreach(record -> received.release()), Consumer::createDrainingControl)
            .run(system);
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", servers, "linger.ms", 0),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      while (!received.tryAcquire()) {
        trickle(producer, 1);
      }
      trickle(producer, 2);
      received.drainPermits();
      double bytes = sourceBytes(producer);
      long cpuMs = brokerCpuMs();
      trickle(producer, seconds);
      received.acquire(seconds * SPARSE_RECORDS_PER_SECOND);
      return "\"bytes_per_s\":%s,\"cores\":%s"
          .formatted(
              (sourceBytes(producer) - bytes) / seconds, (brokerCpuMs() - cpuMs) / 1e3 / seconds);
    } finally {
      source.drainAndShutdown(system.dispatcher()).toCompletableFuture().join();
    }
  }

  private static void trickle(KafkaProducer<byte[], byte[]> producer, int seconds)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    for (int i = 1; i <= seconds * SPARSE_RECORDS_PER_SECOND; i++) {
      producer.send(new ProducerRecord<>("sparse0", 0, null, new byte[10]));
      TimeUnit.NANOSECONDS.sleep(
          startNanos + TimeUnit.SECONDS.toNanos(i) / SPARSE_RECORDS_PER_SECOND - System.nanoTime());
    }
  }

  /** What this process has read and written, less the producer's traffic. */
  private static double sourceBytes(KafkaProducer<?, ?> producer) throws IOException {
    return Files.readAllLines(Path.of("/proc/self/io")).stream()
            .filter(line -> line.matches("[rw]char: .*"))
            .mapToLong(line -> Long.parseLong(line.split(" ")[1]))
            .sum()
        - producer.metrics().values().stream()
            .filter(metric -> metric.metricName().group().equals("producer-metrics"))
            .filter(metric -> metric.metricName().name().matches("(incoming|outgoing)-byte-total"))
            .mapToDouble(metric -> (Double) metric.metricValue())
            .sum();
  }

  private long brokerCpuMs() {
    return broker.info().totalCpuDuration().orElseThrow().toMillis();
  }

  private ConsumerSettings<byte[], byte[]> consuming() {
    return ConsumerSettings.create(system, new ByteArrayDeserializer(), new ByteArrayDeserializer())
        .withBootstrapServers(servers)
        .withGroupId(uniqueName())
        .withClientId("load")
        .withProperty("auto.offset.reset", "earliest")
        .withStopTimeout(Duration.ZERO);
  }

  private ProducerSettings<byte[], byte[]> producing() {
    return ProducerSettings.create(system, new ByteArraySerializer(), new ByteArraySerializer())
        .withBootstrapServers(servers);
  }

  private static String uniqueName() {
    return Long.toString(System.nanoTime(), 36);
  }
}
