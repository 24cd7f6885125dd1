package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import akka.Done;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import milena.metadata.DeletedTopic;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.Control;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.MetadataClient;
import milena.streams.javadsl.PartitionAssignmentHandler;
import milena.streams.javadsl.ShareConsumer;
import milena.streams.link.BrokerLink;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Blocking handlers, failures of the application's code, lost brokers, and the end of a source. */
@Category(Slow.class)
public class SourceLifecycleIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private final List<String> seen = new CopyOnWriteArrayList<>();

  private static ConsumerSettings<String, String> member(String topic) {
    return STREAMS
        .consuming()
        .withGroupId(topic + "-group")
        .withProperty("heartbeat.interval.ms", "20");
  }

  private Control collect(ConsumerSettings<String, String> settings, Subscription from) {
    return Consumer.plainSource(settings, from)
        .to(Sink.foreach(record -> seen.add(record.value())))
        .run(STREAMS.system());
  }

  private static Throwable failure(ConsumerSettings<?, ?> settings, Subscription from) {
    CompletionStage<Done> stream =
        Consumer.plainSource(settings, from).runWith(Sink.ignore(), STREAMS.system());
    return Assert.assertThrows(ExecutionException.class, () -> await(stream)).getCause();
  }

  private static PartitionAssignmentHandler onAssign(
      BiConsumer<Set<TopicPartition>, RestrictedConsumer> action) {
    return new PartitionAssignmentHandler() {
      @Override
      public void onAssign(Set<TopicPartition> assigned, RestrictedConsumer consumer) {
        action.accept(assigned, consumer);
      }

      @Override
      public void onRevoke(Set<TopicPartition> revoked, RestrictedConsumer consumer) {}

      @Override
      public void onLost(Set<TopicPartition> lost, RestrictedConsumer consumer) {}

      @Override
      public void onStop(Set<TopicPartition> current, RestrictedConsumer consumer) {}
    };
  }

  @Test
  public void aBlockedHandlerKeepsItsMemberAliveAndItsRecordsBack() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("a")));
    AtomicInteger heartbeats = new AtomicInteger();
    BrokerLink counting =
        new ForwardingLink(STREAMS.node().brokers()) {
          @Override
          public CompletionStage<ApiMessage> call(
              int broker, ApiMessage request, short version, Duration timeout) {
            heartbeats.addAndGet(request instanceof HeartbeatRequestData ? 1 : 0);
            return super.call(broker, request, version, timeout);
          }
        };
    CompletableFuture<Void> gate = new CompletableFuture<>();
    Control control =
        collect(
            member(topic).withBrokers(new Brokers(counting)),
            Subscriptions.topics(topic)
                .withPartitionAssignmentHandler(onAssign((all, consumer) -> gate.join())));
    until("heartbeats are sent", () -> heartbeats.get() >= 5);
    assertEquals(List.of(), seen);
    gate.complete(null);
    until("the record is read", () -> seen.size() == 1);
    await(control.shutdown());
  }

  @Test
  public void aSeekInAKeptPartitionDropsWhatWasFetched() throws Exception {
    String topic = STREAMS.topic(1);
    List<String> values = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
    await(STREAMS.write(topic, values));
    AtomicInteger assignments = new AtomicInteger();
    PartitionAssignmentHandler seeking =
        onAssign(
            (all, consumer) ->
                consumer.seek(
                    new TopicPartition(topic, 0), assignments.getAndIncrement() == 0 ? 0 : 97));
    SinkQueueWithCancel<String> queue =
        Consumer.plainSource(
                member(topic), Subscriptions.topics(topic).withPartitionAssignmentHandler(seeking))
            .map(ConsumerRecord::value)
            .runWith(Sink.queue(), STREAMS.system());
    seen.add(await(queue.pull()).orElseThrow());
    Control other = collect(member(topic), Subscriptions.topics(STREAMS.topic(1)));
    until("the group has rebalanced", () -> assignments.get() == 2);
    while (!seen.contains("99")) {
      seen.add(await(queue.pull()).orElseThrow());
    }
    List<String> expected = new ArrayList<>(values.subList(0, seen.size() - 3));
    expected.addAll(List.of("97", "98", "99"));
    assertEquals(expected, seen);
    assertFalse("only what the sink had buffered", seen.contains("50"));
    queue.cancel();
    await(other.shutdown());
  }

  /** An application's assignor with a bug. */
  public static final class FailingAssignor extends RangeAssignor {
    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription members) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  public void aBrokenAssignorFailsTheStream() throws Exception {
    String topic = STREAMS.topic(1);
    String[] assignors = {FailingAssignor.class.getName()};
    Throwable failure =
        failure(
            member(topic).withPartitionAssignmentStrategies(assignors),
            Subscriptions.topics(topic));
    assertEquals(UnsupportedOperationException.class, failure.getClass());
  }

  /** Throws a checked exception undeclared, as Kotlin and Scala do. */
  @SuppressWarnings("unchecked")
  private static <E extends Exception> void throwChecked() throws E {
    throw (E) new IOException("on purpose");
  }

  public static final class CheckedAssignor extends RangeAssignor {
    @Override
    public void onAssignment(Assignment assignment, ConsumerGroupMetadata metadata) {
      throwChecked();
    }
  }

  public static final class CheckedInterceptor implements ConsumerInterceptor<String, String> {
    @Override
    public ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> records) {
      throwChecked();
      return records;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
      throwChecked();
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
  }

  @Test
  public void aPluginsCheckedExceptionCountsAsAnyOther() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("a", "b")));
    String[] assignors = {CheckedAssignor.class.getName()};
    Throwable failure =
        failure(
            member(topic).withPartitionAssignmentStrategies(assignors),
            Subscriptions.topics(topic));
    assertEquals(IOException.class, failure.getClass());

    await(
        Consumer.committableSource(
                member(topic)
                    .withProperty("interceptor.classes", CheckedInterceptor.class.getName())
                    .withCompleteAtEndOffsets(true),
                Subscriptions.topics(topic))
            .map(message -> message.committableOffset())
            .runWith(Committer.sink(CommitterSettings.create().withMaxBatch(1)), STREAMS.system()));
    assertEquals(Map.of(new TopicPartition(topic, 0), 2L), STREAMS.committed(topic));
  }

  @Test
  public void aSourceThatStartsWhileItsTopicIsDeletedContinuesAtItsCommittedOffset()
      throws Exception {
    String topic = STREAMS.topic(1);
    TopicPartition partition = new TopicPartition(topic, 0);
    await(STREAMS.write(topic, List.of("a", "b")));
    AtomicInteger lookups = new AtomicInteger();
    BrokerLink counting =
        new ForwardingLink(STREAMS.node().brokers()) {
          @Override
          public CompletionStage<ApiMessage> call(
              int broker, ApiMessage request, short version, Duration timeout) {
            lookups.addAndGet(request instanceof MetadataRequestData ? 1 : 0);
            return super.call(broker, request, version, timeout);
          }
        };
    try (Admin admin = STREAMS.admin()) {
      admin
          .alterConsumerGroupOffsets(topic + "-group", Map.of(partition, new OffsetAndMetadata(1)))
          .all()
          .get();
      Uuid id = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).topicId();
      admin.deleteTopics(List.of(topic)).all().get();
      CompletionStage<ConsumerRecord<String, String>> first =
          Consumer.plainSource(
                  member(topic)
                      .withBrokers(new Brokers(counting))
                      .withProperty("allow.auto.create.topics", "false"),
                  Subscriptions.assignment(partition))
              .runWith(Sink.head(), STREAMS.system());
      until("the source keeps looking for the topic", () -> lookups.get() > 4);

      NewTopic undeleted = new NewTopic(topic, Optional.empty(), Optional.empty());
      admin
          .createTopics(List.of(undeleted.configs(Map.of(DeletedTopic.UNDELETE, id.toString()))))
          .all()
          .get();

      assertEquals("b", await(first).value());
    }
  }

  @Test
  public void aDeserializationErrorHasTheBytesThatTheDeserializerConsumed() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("bytes")));
    Deserializer<String> consuming =
        new StringDeserializer() {
          @Override
          public String deserialize(String name, Headers headers, ByteBuffer data) {
            data.position(data.limit());
            throw new IllegalArgumentException();
          }
        };
    RecordDeserializationException failure =
        (RecordDeserializationException)
            failure(
                ConsumerSettings.create(STREAMS.node().brokers(), consuming, consuming),
                Subscriptions.assignmentWithOffset(new TopicPartition(topic, 0), 0));
    assertEquals("KEY", failure.origin().name());
    assertEquals("bytes", StandardCharsets.UTF_8.decode(failure.keyBuffer()).toString());
  }

  @Test
  public void theConnectionCheckerFailsASourceWithoutBrokers() throws Exception {
    String topic = STREAMS.topic(1);
    BrokerLink silent =
        new ForwardingLink(STREAMS.node().brokers()) {
          @Override
          public CompletionStage<ApiMessage> call(
              int broker, ApiMessage request, short version, Duration timeout) {
            return new CompletableFuture<>();
          }
        };
    ConsumerSettings<String, String> settings =
        member(topic)
            .withBrokers(new Brokers(silent))
            .withMetadataRequestTimeout(Duration.ofMillis(10))
            .withConnectionChecker(ConnectionCheckerSettings.create(2, Duration.ofMillis(10), 2));
    assertEquals(
        2, ((KafkaConnectionFailed) failure(settings, Subscriptions.topics(topic))).attempts());
    ConsumerSettings<String, String> sharing =
        ConsumerSettings.create(
                new Brokers(silent), new StringDeserializer(), new StringDeserializer())
            .withGroupId(topic)
            .withMetadataRequestTimeout(settings.getMetadataRequestTimeout())
            .withConnectionChecker(settings.connectionCheckerSettings());
    CompletionStage<Done> shared = ShareConsumer.source(sharing, topic).run(STREAMS.system());
    assertEquals(
        KafkaConnectionFailed.class,
        Assert.assertThrows(ExecutionException.class, () -> await(shared)).getCause().getClass());
    try (MetadataClient client =
        MetadataClient.create(
            settings, Duration.ofMinutes(1), STREAMS.system(), STREAMS.system().dispatcher())) {
      ExecutionException failure =
          Assert.assertThrows(ExecutionException.class, () -> await(client.listTopics()));
      assertEquals(TimeoutException.class, failure.getCause().getClass());
    }
  }

  @Test
  public void drainingNeedsNoStopTimeout() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("a")));
    CompletableFuture<Void> gate = new CompletableFuture<>();
    DrainingControl<Done> control =
        Consumer.committableSource(
                member(topic).withStopTimeout(Duration.ZERO), Subscriptions.topics(topic))
            .watchTermination(
                (source, ended) -> {
                  ended.thenRun(() -> gate.complete(null));
                  return source;
                })
            .mapAsync(
                2,
                message -> {
                  seen.add(message.record().value());
                  return gate.thenApply(open -> message.committableOffset());
                })
            .toMat(Committer.sink(CommitterSettings.create()), Consumer::createDrainingControl)
            .run(STREAMS.system());
    until("the record is in progress", () -> seen.size() == 1);
    await(control.drainAndShutdown(STREAMS.system().dispatcher()));
    assertEquals(Map.of(new TopicPartition(topic, 0), 1L), STREAMS.committed(topic));
  }

  @Test
  public void enrichedSettingsAutoCommitWhenTheSourceEnds() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("a", "b")));
    ConsumerSettings<String, String> settings =
        member(topic)
            .withCompleteAtEndOffsets(true)
            .withEnrichCompletionStage(
                given ->
                    CompletableFuture.supplyAsync(
                        () -> given.withProperty("enable.auto.commit", "true")));
    await(collect(settings, Subscriptions.topics(topic)).isShutdown());
    assertEquals(Map.of(new TopicPartition(topic, 0), 2L), STREAMS.committed(topic));
  }
}
