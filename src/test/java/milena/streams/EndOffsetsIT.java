package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.japi.Pair;
import akka.stream.KillSwitches;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.record.BatchBuilder;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.PartitionAssignmentHandler;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Sources that complete at the end offsets that their partitions had when they started. */
public class EndOffsetsIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private static ConsumerSettings<String, String> bounded(String topic) {
    return STREAMS
        .consuming()
        .withGroupId(topic + "-group")
        .withProperty("heartbeat.interval.ms", "50")
        .withCompleteAtEndOffsets(true);
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj("%04d"::formatted).toList();
  }

  private static List<String> sorted(List<String> values) {
    return values.stream().sorted().toList();
  }

  private static List<String> read(ConsumerSettings<String, String> settings, Subscription from)
      throws Exception {
    return sorted(
        await(
            Consumer.plainSource(settings, from)
                .map(ConsumerRecord::value)
                .runWith(Sink.seq(), STREAMS.system())));
  }

  /** Processes and commits each record, once the gate is open. */
  private static CompletionStage<Done> job(
      ConsumerSettings<String, String> settings,
      String topic,
      List<String> seen,
      CompletionStage<?> gate) {
    return Consumer.committableSource(settings, Subscriptions.topics(topic))
        .mapAsync(
            1,
            message -> {
              seen.add(message.record().value());
              return gate.thenApply(open -> message.committableOffset());
            })
        .runWith(Committer.sink(CommitterSettings.create()), STREAMS.system());
  }

  @Test
  public void emptyAndDeletedPartitionsCompleteAtOnce() throws Exception {
    String topic = STREAMS.topic(3);
    assertEquals(List.of(), read(bounded(topic), Subscriptions.topics(topic)));
    assertEquals(List.of(), read(bounded(topic), Subscriptions.topicPattern("matches-nothing")));
    await(STREAMS.write(topic, List.of("only")));
    assertEquals(List.of("only"), read(bounded(topic), Subscriptions.topicPattern(topic)));
    assertEquals(
        List.of(),
        read(
            bounded(topic).withProperty("auto.offset.reset", "latest"),
            Subscriptions.topics(topic)));
    String emptied = STREAMS.topic(1);
    TopicPartition partition = new TopicPartition(emptied, 0);
    await(STREAMS.write(emptied, numbers(0, 5)));
    try (Admin admin = STREAMS.admin()) {
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(5))).all().get();
    }
    assertEquals(
        List.of(), read(bounded(emptied), Subscriptions.assignmentWithOffset(partition, 2)));
  }

  /** Behind groupBy, a failure reaches the source as a cancellation, and the job is restarted. */
  @Test
  @Category(Slow.class)
  public void aCancelledJobKeepsNoPartitionFromItsSuccessor() throws Exception {
    for (String protocol : List.of("classic", "consumer")) {
      String topic = STREAMS.topic(1);
      await(STREAMS.write(topic, numbers(0, 100)));
      ConsumerSettings<String, String> settings =
          STREAMS
              .consuming()
              .withGroupId(topic + "-group")
              .withProperties(
                  protocol.equals("classic")
                      ? Map.of("heartbeat.interval.ms", "50")
                      : Map.of("group.protocol", protocol))
              .withStopTimeout(Duration.ofSeconds(2))
              .withCompleteAtEndOffsets(true);
      // The range assignor prefers the first member id.
      await(
          Consumer.committableSource(settings.withClientId("a"), Subscriptions.topics(topic))
              .take(1)
              .run(STREAMS.system()));

      assertEquals(
          protocol, numbers(0, 100), read(settings.withClientId("b"), Subscriptions.topics(topic)));
    }
  }

  @Test
  public void aJobThatEndsWhileItJoinsKeepsNoPartitionFromItsSuccessor() throws Exception {
    endWhileJoining(job -> job.second().shutdown());
    endWhileJoining(job -> job.first().drainAndShutdown(new CompletableFuture<>(), Runnable::run));
  }

  private void endWhileJoining(
      java.util.function.Consumer<Pair<Consumer.Control, UniqueKillSwitch>> end) throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, numbers(0, 100)));
    // This member never commits, so it holds up the rebalance until it is shut down.
    Pair<Consumer.Control, CompletionStage<Done>> blocker =
        Consumer.committableSource(bounded(topic).withClientId("z"), Subscriptions.topics(topic))
            .toMat(Sink.ignore(), Keep.both())
            .run(STREAMS.system());
    await(blocker.second());
    Pair<Consumer.Control, UniqueKillSwitch> first =
        Consumer.committableSource(bounded(topic).withClientId("a"), Subscriptions.topics(topic))
            .viaMat(KillSwitches.single(), Keep.both())
            .to(Sink.ignore())
            .run(STREAMS.system());
    Await.until("the first job joins", () -> hasMember(topic, "a"));

    end.accept(first);
    CompletionStage<List<String>> successor =
        Consumer.plainSource(bounded(topic).withClientId("b"), Subscriptions.topics(topic))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), STREAMS.system());
    Await.until("the successor joins", () -> hasMember(topic, "b"));
    await(blocker.first().shutdown());

    assertEquals(numbers(0, 100), await(successor));
  }

  @Test
  public void anEndedStaticJobKeepsNoPartitionFromItsSuccessor() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, numbers(0, 100)));
    ConsumerSettings<String, String> settings =
        bounded(topic).withProperty("max.poll.interval.ms", "4000");
    await(
        Consumer.committableSource(
                settings.withProperty("group.instance.id", "a"), Subscriptions.topics(topic))
            .take(1)
            .run(STREAMS.system()));

    assertEquals(numbers(0, 100), read(settings.withClientId("b"), Subscriptions.topics(topic)));
  }

  private static boolean hasMember(String topic, String clientId) throws Exception {
    String group = topic + "-group";
    try (Admin admin = STREAMS.admin()) {
      return admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().stream()
          .map(MemberDescription::clientId)
          .anyMatch(clientId::equals);
    }
  }

  @Test
  public void laterRecordsAreLeftToTheNextRun() throws Exception {
    String topic = STREAMS.topic(3);
    await(STREAMS.write(topic, numbers(0, 300)));
    ConsumerSettings<String, String> settings =
        bounded(topic)
            .withStopTimeout(Duration.ZERO)
            .withProperty("max.partition.fetch.bytes", "1");
    List<String> first = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    CompletionStage<Done> running = job(settings, topic, first, gate);
    until("the source has started", () -> !first.isEmpty());
    await(STREAMS.write(topic, numbers(300, 400)));
    gate.complete(null);
    await(running);
    assertEquals(numbers(0, 300), sorted(first));
    List<String> second = new CopyOnWriteArrayList<>();
    await(job(settings, topic, second, gate));
    assertEquals(numbers(300, 400), sorted(second));
  }

  @Test
  public void markersAndOpenTransactionsDoNotHoldItUp() throws Exception {
    String topic = STREAMS.topic(1);
    Subscription all = Subscriptions.assignment(new TopicPartition(topic, 0));
    ConsumerSettings<String, String> committed =
        bounded(topic).withProperty("isolation.level", "read_committed");
    Map<String, Object> properties =
        Map.of("bootstrap.servers", STREAMS.node().bootstrapServers(), "transactional.id", topic);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "committed"));
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "open")).get();
      assertEquals(List.of("committed"), read(committed, all));
      assertEquals(List.of("aborted", "committed", "open"), read(bounded(topic), all));
      producer.abortTransaction();
    }
  }

  @Test
  public void theLastRecordsMayHaveBeenCompactedAway() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, numbers(0, 10)));
    BrokerLink compacted =
        new ForwardingLink(STREAMS.node().brokers()) {
          @Override
          public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
            long offset = request.offset() <= 3 ? 3 : 12;
            BatchBuilder batch = new BatchBuilder(Compression.NONE).baseOffset(offset);
            batch.append(0, null, ("at " + offset).getBytes(StandardCharsets.UTF_8));
            return CompletableFuture.completedFuture(
                new ReadResponse(Errors.NONE, 13, List.of(), batch.build()));
          }
        };
    assertEquals(
        List.of("at 3"),
        read(bounded(topic).withBrokers(new Brokers(compacted)), Subscriptions.topics(topic)));
  }

  @Test
  public void eachPartitionsSourceCompletes() throws Exception {
    String topic = STREAMS.topic(3);
    await(STREAMS.write(topic, numbers(0, 100)));
    await(
        Consumer.committablePartitionedSource(bounded(topic), Subscriptions.topics(topic))
            .mapAsync(
                1,
                pair ->
                    pair.second()
                        .map(CommittableMessage::committableOffset)
                        .runWith(Committer.sink(CommitterSettings.create()), STREAMS.system()))
            .runWith(Sink.ignore(), STREAMS.system()));
    assertEquals(100, STREAMS.committed(topic).values().stream().mapToLong(each -> each).sum());
  }

  @Test
  public void membersThatRebalanceReadAllRecordsBetweenThem() throws Exception {
    for (String assignor : List.of("RangeAssignor", "CooperativeStickyAssignor")) {
      String topic = STREAMS.topic(4);
      await(STREAMS.write(topic, numbers(0, 400)));
      ConsumerSettings<String, String> settings =
          bounded(topic)
              .withProperty(
                  "partition.assignment.strategy", "org.apache.kafka.clients.consumer." + assignor);
      List<String> seen = new CopyOnWriteArrayList<>();
      CompletableFuture<Void> gate = new CompletableFuture<>();
      CompletionStage<Done> slow = job(settings, topic, seen, gate);
      until("the first member has started", () -> !seen.isEmpty());
      await(job(settings, topic, seen, CompletableFuture.completedFuture(null)));
      gate.complete(null);
      await(slow);
      assertEquals(assignor, numbers(0, 400), seen.stream().distinct().sorted().toList());
    }
  }

  @Test
  public void aSeekInALaterRebalanceLeavesACompletedPartitionAtItsEnd() throws Exception {
    String topic = STREAMS.topic(2);
    await(STREAMS.write(topic, numbers(0, 100)));
    PartitionAssignmentHandler rewinding =
        new PartitionAssignmentHandler() {
          @Override
          public void onAssign(Set<TopicPartition> assigned, RestrictedConsumer consumer) {
            consumer.seekToBeginning(assigned);
          }

          @Override
          public void onRevoke(Set<TopicPartition> revoked, RestrictedConsumer consumer) {}

          @Override
          public void onLost(Set<TopicPartition> lost, RestrictedConsumer consumer) {}

          @Override
          public void onStop(Set<TopicPartition> current, RestrictedConsumer consumer) {}
        };
    CompletableFuture<Void> firstIsRead = new CompletableFuture<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    CompletionStage<Done> running =
        Consumer.plainPartitionedSource(
                bounded(topic),
                Subscriptions.topics(topic).withPartitionAssignmentHandler(rewinding))
            .mapAsync(
                1,
                pair ->
                    pair.second()
                        .run(STREAMS.system())
                        .thenRun(() -> firstIsRead.complete(null))
                        .thenCombine(gate, (read, open) -> pair.first()))
            .run(STREAMS.system());
    await(firstIsRead);

    read(bounded(topic), Subscriptions.topics(STREAMS.topic(1)));
    gate.complete(null);

    await(running);
  }
}
