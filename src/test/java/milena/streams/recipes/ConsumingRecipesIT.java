package milena.streams.recipes;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import milena.streams.ConsumerSettings;
import milena.streams.RestrictedConsumer;
import milena.streams.StreamsRule;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.Control;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.MetadataClient;
import milena.streams.javadsl.PartitionAssignmentHandler;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Runs the recipes for sources in docs/streams.md. */
public class ConsumingRecipesIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private final ActorSystem system = STREAMS.system();
  private final List<String> stored = new CopyOnWriteArrayList<>();
  private final Map<TopicPartition, Long> nextOffsets = new ConcurrentHashMap<>();

  private static String topicWith(String... values) throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of(values)));
    return topic;
  }

  private static ConsumerSettings<String, String> consuming(String topic) {
    return STREAMS.consuming().withGroupId(topic + "-group");
  }

  private CompletionStage<Map<TopicPartition, Long>> loadOffsets(Set<TopicPartition> partitions) {
    return CompletableFuture.completedFuture(Map.copyOf(nextOffsets));
  }

  private CompletionStage<Done> store(ConsumerRecord<String, String> record, long nextOffset) {
    nextOffsets.put(new TopicPartition(record.topic(), record.partition()), nextOffset);
    stored.add(record.value());
    return CompletableFuture.completedFuture(Done.done());
  }

  @Test
  public void settingsFromHocon() throws Exception {
    String topic = topicWith("a");
    String servers = STREAMS.node().bootstrapServers();
    ConsumerSettings<String, String> consuming =
        ConsumerSettings.create(system, new StringDeserializer(), new StringDeserializer())
            .withBootstrapServers(servers)
            .withGroupId("billing");
    Source<ConsumerRecord<String, String>, Control> source =
        Consumer.plainSource(
            consuming.withProperty("auto.offset.reset", "earliest"), Subscriptions.topics(topic));
    assertEquals("a", await(source.runWith(Sink.head(), system)).value());
  }

  @Test
  public void offsetsInADatabase() throws Exception {
    String topic = topicWith("a", "b", "c");
    ConsumerSettings<String, String> consuming = consuming(topic);
    nextOffsets.put(new TopicPartition(topic, 0), 1L);
    DrainingControl<Done> running =
        Consumer.plainPartitionedManualOffsetSource(
                consuming, Subscriptions.topics(topic), this::loadOffsets)
            .flatMapMerge(1_000, Pair::second)
            .mapAsync(1, record -> store(record, record.offset() + 1))
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(system);
    until("the rest is stored", () -> stored.size() == 2);
    await(running.drainAndShutdown(system.dispatcher()));
    assertEquals(List.of("b", "c"), stored);
  }

  @Test
  public void anAssignmentHandler() throws Exception {
    String topic = topicWith("a", "b", "c");
    ConsumerSettings<String, String> consuming = consuming(topic);
    PartitionAssignmentHandler lastRecordFirst =
        new PartitionAssignmentHandler() {
          @Override
          public void onAssign(Set<TopicPartition> assigned, RestrictedConsumer consumer) {
            consumer
                .endOffsets(assigned)
                .forEach((partition, end) -> consumer.seek(partition, Math.max(0, end - 1)));
          }

          @Override
          public void onRevoke(Set<TopicPartition> revoked, RestrictedConsumer consumer) {}

          @Override
          public void onLost(Set<TopicPartition> lost, RestrictedConsumer consumer) {}

          @Override
          public void onStop(Set<TopicPartition> current, RestrictedConsumer consumer) {}
        };
    Source<ConsumerRecord<String, String>, Control> source =
        Consumer.plainSource(
            consuming, Subscriptions.topics(topic).withPartitionAssignmentHandler(lastRecordFirst));
    assertEquals("c", await(source.runWith(Sink.head(), system)).value());
  }

  @Test
  public void skippingRecordsThatCannotBeDeserialized() throws Exception {
    String topic = topicWith("1", "two", "3", "four");
    Deserializer<Integer> numbers =
        (name, bytes) -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8));
    ConsumerSettings<String, Integer> consuming =
        ConsumerSettings.create(STREAMS.node().brokers(), new StringDeserializer(), numbers)
            .withGroupId(topic)
            .withProperty("auto.offset.reset", "earliest")
            .withCompleteAtEndOffsets(true);
    Source<ConsumerRecord<String, Integer>, Control> readable =
        Consumer.plainSource(consuming, Subscriptions.topics(topic))
            .addAttributes(
                ActorAttributes.withSupervisionStrategy(
                    failure ->
                        failure instanceof RecordDeserializationException
                            ? (Supervision.Directive) Supervision.resume()
                            : (Supervision.Directive) Supervision.stop()));
    assertEquals(
        List.of(1, 3), await(readable.map(ConsumerRecord::value).runWith(Sink.seq(), system)));
    Source<Integer, Control> byPartition =
        Consumer.plainPartitionedSource(consuming, Subscriptions.topics(topic))
            .addAttributes(
                ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
            .flatMapMerge(1, Pair::second)
            .map(ConsumerRecord::value);
    assertEquals(List.of(1, 3), await(byPartition.runWith(Sink.seq(), system)));
  }

  @Test
  public void readingToTheEnd() throws Exception {
    String topic = topicWith("a", "b");
    ConsumerSettings<String, String> consuming = consuming(topic);
    CompletionStage<List<String>> values =
        Consumer.plainSource(consuming.withCompleteAtEndOffsets(true), Subscriptions.topics(topic))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), system);
    assertEquals(List.of("a", "b"), await(values));
  }

  @Test
  public void lagAndEndOffsets() throws Exception {
    String topic = topicWith("a", "b", "c");
    ConsumerSettings<String, String> consuming = consuming(topic);
    Control control =
        Consumer.plainSource(consuming, Subscriptions.topics(topic))
            .mapAsync(
                1, record -> store(record, 0).thenCompose(done -> new CompletableFuture<Done>()))
            .to(Sink.ignore())
            .run(system);
    until("the stream is stuck at its first record", () -> stored.size() == 1);
    CompletionStage<Double> lag =
        control
            .getMetrics()
            .thenApply(
                metrics ->
                    metrics.values().stream()
                        .filter(metric -> metric.metricName().name().equals("records-lag"))
                        .mapToDouble(metric -> (Double) metric.metricValue())
                        .sum());
    assertEquals(2, await(lag), 0);
    await(control.shutdown());

    TopicPartition partition = new TopicPartition(topic, 0);
    MetadataClient client =
        MetadataClient.create(consuming, Duration.ofSeconds(5), system, system.dispatcher());
    CompletionStage<Long> end =
        client
            .getEndOffsetForPartition(partition)
            .whenComplete((offset, failure) -> client.close());
    assertEquals(3L, (long) await(end));
  }
}
