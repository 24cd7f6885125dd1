package milena.streams.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import milena.streams.Brokers;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerSettings;
import milena.streams.DeadLetterSettings;
import milena.streams.ParallelSettings;
import milena.streams.ProducerSettings;
import milena.streams.StreamsRule;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Processor;
import milena.testing.Slow;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The recipes for {@code Processor} in docs/streams.md. */
@Category(Slow.class)
public class ProcessorRecipesIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private final ActorSystem system = STREAMS.system();
  private final List<String> billed = new CopyOnWriteArrayList<>();

  private CompletionStage<Done> bill(ConsumerRecord<String, String> order) {
    if (order.value().equals("free")) {
      throw new IllegalArgumentException("no price");
    }
    billed.add(order.value());
    return CompletableFuture.completedStage(Done.getInstance());
  }

  @Test
  public void parallelByKey() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("book", "lamp", "book")));
    ConsumerSettings<String, String> consuming = STREAMS.consuming().withGroupId(topic + "-group");

    DrainingControl<Done> running =
        Consumer.committableSource(consuming, Subscriptions.topics(topic))
            .via(Processor.parallelByKey(ParallelSettings.create(100), record -> bill(record)))
            .toMat(Committer.sink(CommitterSettings.create()), Consumer::createDrainingControl)
            .run(system);

    until("all are billed", () -> billed.size() == 3);
    await(running.drainAndShutdown(system.dispatcher()));
    assertEquals(Map.of(new TopicPartition(topic, 0), 3L), STREAMS.committed(topic));
  }

  @Test
  public void retriesAndDeadLetters() throws Exception {
    String topic = STREAMS.topic(1);
    String group = topic + "-group";
    Brokers brokers = STREAMS.node().brokers();
    await(STREAMS.write(topic, List.of("book", "free", "lamp")));

    ConsumerSettings<byte[], byte[]> consumingBytes =
        ConsumerSettings.create(brokers, new ByteArrayDeserializer(), new ByteArrayDeserializer())
            .withGroupId(group)
            .withProperty("auto.offset.reset", "earliest");
    ProducerSettings<byte[], byte[]> producingBytes =
        ProducerSettings.create(brokers, new ByteArraySerializer(), new ByteArraySerializer());
    DeadLetterSettings deadLetters =
        DeadLetterSettings.create(producingBytes, "dlq.orders")
            .withMaxRetries(2)
            .withBackoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    DrainingControl<Done> running =
        Consumer.committableSource(consumingBytes, Subscriptions.topics(topic))
            .via(
                Processor.parallelByKey(
                    ParallelSettings.create(100),
                    deadLetters,
                    new StringDeserializer(),
                    new StringDeserializer(),
                    record -> bill(record)))
            .toMat(Committer.sink(CommitterSettings.create()), Consumer::createDrainingControl)
            .run(system);

    until("the others are billed", () -> billed.size() == 2);
    await(running.drainAndShutdown(system.dispatcher()));
    assertEquals(Map.of(new TopicPartition(topic, 0), 3L), STREAMS.committed(topic));
    ConsumerRecord<String, String> dead =
        await(
            Consumer.plainSource(
                    STREAMS.consuming(),
                    Subscriptions.assignment(new TopicPartition("dlq.orders", 0)))
                .runWith(Sink.head(), system));
    assertEquals("free", dead.value());
    assertEquals(
        "3", new String(dead.headers().lastHeader("__dlq.errors.delivery.count").value(), UTF_8));
  }
}
