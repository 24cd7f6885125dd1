package milena.bench;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import milena.streams.Brokers;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerSettings;
import milena.streams.ParallelSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Processor;
import milena.streams.javadsl.Producer;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Parallel by key beside Alpakka Kafka with {@code mapAsyncPartitioned}: one partition, 1,000 keys,
 * 10 ms of asynchronous work for each record. The time runs from the first step to the last commit.
 * Prints {@code records a second|case|system} for each run after a round of warm-up.
 *
 * <pre>java ... milena.bench.ByKeyLoad records rounds</pre>
 */
public final class ByKeyLoad {
  private static final String TOPIC = "work";
  private static final int KEYS = 1_000;
  private static final int PARALLELISM = 200;
  private static final int WORK_MS = 10;
  private static final int SLOW_WORK_MS = 200;

  /** A prime, so that the slow records have different keys. */
  private static final int SLOW_EVERY = 997;

  private final ActorSystem system;
  private final int records;

  private ByKeyLoad(ActorSystem system, int records) {
    this.system = system;
    this.records = records;
  }

  /** One run's step, which also checks the order of each key. */
  private static final class Work {
    private final boolean hasSlowRecords;
    private final AtomicIntegerArray finishedOfKey = new AtomicIntegerArray(KEYS);
    private final AtomicLong beganNanos = new AtomicLong();

    Work(boolean hasSlowRecords) {
      this.hasSlowRecords = hasSlowRecords;
    }

    CompletionStage<Void> process(ConsumerRecord<Integer, Integer> record) {
      beganNanos.compareAndSet(0, System.nanoTime());
      if (finishedOfKey.get(record.key()) != record.value() / KEYS) {
        throw new IllegalStateException("Out of order: " + record);
      }
      int ms = hasSlowRecords && record.value() % SLOW_EVERY == 0 ? SLOW_WORK_MS : WORK_MS;
      return CompletableFuture.runAsync(
          () -> finishedOfKey.incrementAndGet(record.key()),
          CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, Runnable::run));
    }
  }

  private CompletionStage<Done> milena(Brokers brokers, String group, Work work) {
    return Consumer.committableSource(
            ConsumerSettings.create(brokers, new IntegerDeserializer(), new IntegerDeserializer())
                .withGroupId(group)
                .withProperty("auto.offset.reset", "earliest")
                .withStopTimeout(Duration.ofSeconds(5)),
            Subscriptions.topics(TOPIC))
        .via(Processor.parallelByKey(ParallelSettings.create(PARALLELISM), work::process))
        .take(records)
        .runWith(Committer.sink(CommitterSettings.create()), system);
  }

  private CompletionStage<Done> alpakka(String servers, String group, Work work) {
    return akka.kafka.javadsl.Consumer.committableSource(
            akka.kafka.ConsumerSettings.create(
                    system, new IntegerDeserializer(), new IntegerDeserializer())
                .withBootstrapServers(servers)
                .withGroupId(group)
                .withProperty("auto.offset.reset", "earliest")
                .withStopTimeout(Duration.ofSeconds(5)),
            akka.kafka.Subscriptions.topics(TOPIC))
        .mapAsyncPartitioned(
            PARALLELISM,
            1,
            message -> message.record().key(),
            (message, key) ->
                work.process(message.record()).thenApply(done -> message.committableOffset()))
        .take(records)
        .runWith(
            akka.kafka.javadsl.Committer.sink(akka.kafka.CommitterSettings.create(system)), system);
  }

  private void measure(DisposableBroker broker, int rounds) throws Exception {
    Brokers inNode = broker.node().brokers();
    Brokers overPort = Brokers.connect(broker.bootstrapServers());
    await(
        Source.range(0, records - 1)
            .map(i -> new ProducerRecord<>(TOPIC, i % KEYS, i))
            .runWith(
                Producer.plainSink(
                    ProducerSettings.create(
                        inNode, new IntegerSerializer(), new IntegerSerializer())),
                system));
    Map<String, BiFunction<String, Work, CompletionStage<Done>>> sides = new LinkedHashMap<>();
    sides.put("milena, in the node", (group, work) -> milena(inNode, group, work));
    sides.put("milena, Kafka port", (group, work) -> milena(overPort, group, work));
    sides.put("alpakka", (group, work) -> alpakka(broker.bootstrapServers(), group, work));
    int groups = 0;
    for (int round = 0; round <= rounds; round++) {
      for (boolean slow : round == 0 ? new boolean[] {false} : new boolean[] {false, true}) {
        for (var side : sides.entrySet()) {
          Work work = new Work(slow);
          await(side.getValue().apply("group-" + groups++, work));
          long perSecond = Math.round(records * 1e9 / (System.nanoTime() - work.beganNanos.get()));
          if (round > 0) {
            String row = slow ? "10 ms, 0.1% of the records 200 ms" : "10 ms";
            System.out.println(perSecond + "|" + row + "|" + side.getKey());
          }
        }
      }
    }
  }

  public static void main(String[] args) throws Exception {
    ActorSystem system =
        ActorSystem.create(
            "load",
            ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = WARNING")
                .withFallback(ConfigFactory.load()));
    try (DisposableBroker broker = DisposableBroker.with().topic(TOPIC, 1).start()) {
      new ByKeyLoad(system, Integer.parseInt(args[0])).measure(broker, Integer.parseInt(args[1]));
    } finally {
      system.terminate();
    }
    System.exit(0);
  }

  private static void await(CompletionStage<Done> stage) throws Exception {
    stage.toCompletableFuture().get(120, TimeUnit.SECONDS);
  }
}
