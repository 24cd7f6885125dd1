package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.NotUsed;
import akka.stream.OverflowStrategy;
import akka.stream.RestartSettings;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import milena.it.fixture.Await;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.engine.PartitionFeed;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.Control;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Processor;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.Deserializer;
import org.junit.Assert;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** No failure, reset or recreated topic makes a group commit past an unfinished record. */
@Category(Slow.class)
public class UnfinishedRecordsIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private static final CommitterSettings AT_THE_END =
      CommitterSettings.create().withMaxInterval(Duration.ofHours(1));

  private final List<String> seen = new CopyOnWriteArrayList<>();
  private String topic;
  private TopicPartition partition;
  private ConsumerSettings<String, String> member;

  @Before
  public void writeRecords() throws Exception {
    topic = STREAMS.topic(1);
    partition = new TopicPartition(topic, 0);
    member = STREAMS.consuming().withGroupId(topic + "-group");
    await(STREAMS.write(topic, values("old", 100)));
  }

  private static List<String> values(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private ConsumerMessage.CommittableOffset process(CommittableMessage<String, String> message) {
    seen.add(message.record().value());
    return message.committableOffset();
  }

  private DrainingControl<Done> run(ConsumerSettings<String, String> settings, Subscription from) {
    return Consumer.committableSource(settings, from)
        .map(this::process)
        .toMat(Committer.sink(AT_THE_END), Consumer::createDrainingControl)
        .run(STREAMS.system());
  }

  private static void drain(DrainingControl<Done> control) throws Exception {
    await(control.drainAndShutdown(STREAMS.system().dispatcher()));
  }

  private void recreate() throws Exception {
    try (Admin admin = STREAMS.admin()) {
      admin.deleteTopics(List.of(topic)).all().get();
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }
  }

  @Test
  public void aFailedPartitionContinuesWithTheRecordThatFailed() throws Exception {
    AtomicBoolean hasFailed = new AtomicBoolean();
    DrainingControl<Done> control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .mapAsyncUnordered(
                2,
                pair ->
                    pair.second()
                        .map(
                            message -> {
                              if (message.record().offset() == 50 && !hasFailed.getAndSet(true)) {
                                throw new IllegalStateException("out of stock");
                              }
                              return process(message);
                            })
                        .runWith(Committer.sink(AT_THE_END), STREAMS.system())
                        .exceptionally(failure -> Done.done()))
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(STREAMS.system());
    until("the last record is processed", () -> seen.contains("old99"));
    drain(control);
    assertEquals(values("old", 100), seen.stream().distinct().toList());
    assertEquals(Map.of(partition, 100L), STREAMS.committed(topic));
  }

  /** The steps of a partition's stream, around one that fails once. */
  private interface Steps {
    Source<CommittableMessage<String, String>, NotUsed> around(
        Source<CommittableMessage<String, String>, NotUsed> source,
        UnaryOperator<CommittableMessage<String, String>> failing);
  }

  @Test
  public void aFailureThatTheSourceDoesNotSeeSkipsNothing() throws Exception {
    Steps merged =
        (source, failing) -> source.groupBy(1, any -> 0).mergeSubstreams().map(failing::apply);
    Steps recovered =
        (source, failing) ->
            merged
                .around(source, failing)
                .recoverWithRetries(1, IllegalStateException.class, Source::empty);
    Executor late = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS);
    Steps taken =
        (source, failing) ->
            source
                .take(51)
                .mapAsync(
                    4,
                    message ->
                        CompletableFuture.supplyAsync(
                            () -> failing.apply(message),
                            message.record().offset() == 50 ? late : Runnable::run));
    RestartSettings soon = RestartSettings.create(Duration.ofMillis(50), Duration.ofMillis(50), 0);
    Steps restarted =
        (source, failing) ->
            RestartSource.onFailuresWithBackoff(soon, () -> source.map(failing::apply));
    for (boolean isTransactional : List.of(false, true)) {
      assertSkipsNothing(merged, 0, isTransactional);
      assertSkipsNothing(merged, 50, isTransactional);
      assertSkipsNothing(recovered, 50, isTransactional);
      assertSkipsNothing(taken, 50, isTransactional);
      assertSkipsNothing(restarted, 50, isTransactional);
    }
  }

  @Test
  public void aHiddenFailureBeforeTheFirstCommitSkipsNothing() throws Exception {
    RestartSettings soon = RestartSettings.create(Duration.ofMillis(1), Duration.ofMillis(1), 0);
    List<Steps> hiding =
        List.of(
            (source, failing) -> slowAtFirst(source.take(1), failing),
            (source, failing) -> slowAtFirst(source.take(1).async(), failing),
            (source, failing) -> slowAtFirst(Source.lazySource(() -> source.take(1)), failing),
            (source, failing) ->
                slowAtFirst(source.take(1), failing)
                    .recoverWithRetries(1, RuntimeException.class, Source::empty),
            (source, failing) ->
                RestartSource.onFailuresWithBackoff(
                    soon, () -> source.groupBy(1, any -> 0).mergeSubstreams().map(failing::apply)));
    for (Steps steps : hiding) {
      for (boolean isTransactional : List.of(false, true)) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        assertSkipsNothing(
            (source, failing) -> isFirst.getAndSet(false) ? steps.around(source, failing) : source,
            0,
            isTransactional);
      }
    }
  }

  /** Takes longer for the first record than a partition waits for a sink's failure. */
  private static <T> Source<T, NotUsed> slowAtFirst(Source<T, ?> source, UnaryOperator<T> step) {
    Executor late = CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS);
    return source
        .mapAsync(1, each -> CompletableFuture.supplyAsync(() -> step.apply(each), late))
        .mapMaterializedValue(any -> NotUsed.notUsed());
  }

  @Test
  public void aHiddenFailureSkipsNothingWithOffsetsStoredElsewhere() throws Exception {
    AtomicBoolean hasFailed = new AtomicBoolean();
    UnaryOperator<ConsumerRecord<String, String>> store =
        record -> {
          if (!hasFailed.getAndSet(true)) {
            throw new IllegalStateException("the database is down");
          }
          seen.add(record.value());
          return record;
        };
    Control control =
        Consumer.plainPartitionedManualOffsetSource(
                member,
                Subscriptions.topics(topic),
                assigned ->
                    CompletableFuture.completedFuture(Map.of(partition, (long) seen.size())))
            .mapAsyncUnordered(
                2,
                pair ->
                    (hasFailed.get()
                            ? pair.second().map(store::apply)
                            : slowAtFirst(pair.second().take(1), store))
                        .runWith(Sink.ignore(), STREAMS.system())
                        .exceptionally(failure -> Done.done()))
            .to(Sink.ignore())
            .run(STREAMS.system());
    until("the last record is stored", () -> seen.contains("old99"));
    await(control.shutdown());
    assertEquals(values("old", 100), seen);
  }

  /** Without a committer, only the state of Akka's interpreter tells these two apart. */
  @Test
  public void aWindowThatKeepsFailingRepeatsButAFilteredOneDoesNot() throws Exception {
    for (boolean isOutage : List.of(true, false)) {
      AtomicInteger windows = new AtomicInteger();
      List<Long> stored = new CopyOnWriteArrayList<>();
      Executor late = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
      Predicate<ConsumerRecord<String, String>> store =
          record -> {
            if (windows.get() <= 3 && isOutage) {
              throw new IllegalStateException("the database is down");
            }
            return windows.get() > 3 && stored.add(record.offset());
          };
      Control control =
          Consumer.plainPartitionedManualOffsetSource(
                  member.withGroupId(topic + isOutage),
                  Subscriptions.topics(topic),
                  assigned ->
                      CompletableFuture.completedFuture(
                          Map.of(
                              partition, stored.isEmpty() ? 0 : stored.get(stored.size() - 1) + 1)))
              .mapAsync(
                  1,
                  pair ->
                      pair.second()
                          .take(windows.incrementAndGet() <= 3 ? 1 : 100)
                          .mapAsync(1, each -> CompletableFuture.supplyAsync(() -> each, late))
                          .filter(store::test)
                          .runWith(Sink.ignore(), STREAMS.system())
                          .exceptionally(failure -> Done.done()))
              .to(Sink.ignore())
              .run(STREAMS.system());
      until("a record is stored", () -> !stored.isEmpty());
      await(control.shutdown());
      assertEquals(isOutage ? 0 : 3, (long) stored.get(0));
    }
  }

  @Test
  public void aFailureInALazySinkSkipsNothing() throws Exception {
    AtomicBoolean hasFailed = new AtomicBoolean();
    Executor late = CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS);
    Sink<CommittableMessage<String, String>, ?> sink =
        Flow.<CommittableMessage<String, String>>create()
            .grouped(50)
            .mapAsync(
                1,
                batch ->
                    hasFailed.getAndSet(true)
                        ? CompletableFuture.completedFuture(batch)
                        : CompletableFuture.supplyAsync(() -> batch.subList(0, 51), late))
            .mapConcat(batch -> batch)
            .map(this::process)
            .to(Committer.sink(AT_THE_END));
    Control control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .to(
                Sink.foreach(
                    pair ->
                        pair.second()
                            .take(50)
                            .runWith(Sink.lazySink(() -> sink), STREAMS.system())))
            .run(STREAMS.system());
    until("the last record is processed", () -> seen.contains("old99"));
    await(control.shutdown());
    assertEquals(values("old", 100), seen);
  }

  @Test
  public void aFailureInASubstreamWithItsOwnSinkSkipsNothing() throws Exception {
    AtomicBoolean hasFailed = new AtomicBoolean();
    UnaryOperator<CommittableMessage<String, String>> failing =
        message -> {
          throw new IllegalStateException("out of stock");
        };
    Executor late = CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS);
    Control control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .to(
                Sink.foreach(
                    pair ->
                        pair.second()
                            .take(hasFailed.get() ? 100 : 1)
                            .groupBy(1, any -> 0)
                            .mapAsync(
                                1,
                                message ->
                                    hasFailed.getAndSet(true)
                                        ? CompletableFuture.completedFuture(message)
                                        : CompletableFuture.supplyAsync(
                                            () -> failing.apply(message), late))
                            .map(this::process)
                            .to(Committer.sink(AT_THE_END))
                            .run(STREAMS.system())))
            .run(STREAMS.system());
    until("the last record is processed", () -> seen.contains("old99"));
    await(control.shutdown());
    assertEquals(values("old", 100), seen);
  }

  @Test
  public void aFailureInATailWithItsOwnSinkSkipsNothing() throws Exception {
    AtomicInteger windows = new AtomicInteger();
    UnaryOperator<CommittableMessage<String, String>> failing =
        message -> {
          throw new IllegalStateException("out of stock");
        };
    Control control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .map(pair -> pair.second().take(windows.incrementAndGet() == 1 ? 1 : 100))
            .mapAsync(1, window -> window.prefixAndTail(0).runWith(Sink.head(), STREAMS.system()))
            .to(
                Sink.foreach(
                    split ->
                        (windows.get() > 1 ? split.second() : slowAtFirst(split.second(), failing))
                            .map(this::process)
                            .runWith(Committer.sink(AT_THE_END), STREAMS.system())))
            .run(STREAMS.system());
    until("the last record is processed", () -> seen.contains("old99"));
    await(control.shutdown());
    assertEquals(values("old", 100), seen);
  }

  @Test
  public void aPoisonRecordNeitherStopsNorRepeatsTheWindowsOfAnotherPartition() throws Exception {
    String poisoned = STREAMS.topic(1);
    await(STREAMS.write(poisoned, List.of("poison")));
    UnaryOperator<CommittableMessage<String, String>> parse =
        message -> {
          if (message.record().value().equals("poison")) {
            throw new IllegalStateException("unreadable");
          }
          return message;
        };
    Executor late = CompletableFuture.delayedExecutor(2_500, TimeUnit.MILLISECONDS);
    Control control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic, poisoned))
            .to(
                Sink.foreach(
                    pair ->
                        pair.second()
                            .map(parse::apply)
                            .take(50)
                            .mapAsync(50, each -> CompletableFuture.supplyAsync(() -> each, late))
                            .map(this::process)
                            .filter(offset -> offset.partitionOffset().offset() >= 50)
                            .runWith(Committer.sink(AT_THE_END), STREAMS.system())))
            .run(STREAMS.system());
    until("two windows are processed", () -> seen.size() >= 100);
    await(control.shutdown());
    assertEquals(values("old", 100), seen);
  }

  @Test
  public void aPoisonRecordDoesNotStopFilteredWindowsWithAHiddenEnd() throws Exception {
    String poisoned = STREAMS.topic(1);
    await(STREAMS.write(poisoned, List.of("poison")));
    var steps =
        Flow.<CommittableMessage<String, String>>create()
            .map(
                message -> {
                  if (message.record().value().equals("poison")) {
                    throw new IllegalStateException("unreadable");
                  }
                  return message.committableOffset();
                })
            .filter(offset -> offset.partitionOffset().offset() == 99);
    var committer = Committer.<ConsumerMessage.CommittableOffset>sink(AT_THE_END.withMaxBatch(1));
    for (boolean isMerged : List.of(false, true)) {
      String group = STREAMS.topic(1);
      var windows =
          Consumer.committablePartitionedSource(
                  member.withGroupId(group + "-group").withStopTimeout(Duration.ofSeconds(1)),
                  Subscriptions.topics(topic, poisoned))
              .map(pair -> pair.second().take(60));
      Control control =
          (isMerged
                  ? windows
                      .flatMapMerge(
                          4,
                          each ->
                              each.via(steps)
                                  .alsoTo(committer)
                                  .recoverWithRetries(1, Throwable.class, Source::empty))
                      .to(Sink.ignore())
                  : windows.to(
                      Sink.foreach(
                          each -> each.async().via(steps).runWith(committer, STREAMS.system()))))
              .run(STREAMS.system());
      Await.until(
          "only the last record is committed",
          () -> STREAMS.committed(group).equals(Map.of(partition, 100L)));
      await(control.shutdown());
    }
  }

  @Test
  public void aFailureInTheActorOfAnotherPartitionsSubstreamSkipsNothing() throws Exception {
    String other = STREAMS.topic(1);
    AtomicInteger failures = new AtomicInteger();
    var committer = Committer.<ConsumerMessage.CommittableOffset>flow(AT_THE_END.withMaxBatch(1));
    Control control =
        Consumer.committablePartitionedSource(
                member.withStopTimeout(Duration.ofSeconds(1)), Subscriptions.topics(topic, other))
            .async()
            .flatMapMerge(
                4,
                pair ->
                    (pair.first().equals(partition)
                            ? pair.second().take(10).async()
                            : pair.second())
                        .mapAsync(
                            1,
                            message ->
                                new CompletableFuture<CommittableMessage<String, String>>()
                                    .completeOnTimeout(message, 100, TimeUnit.MILLISECONDS))
                        .map(
                            message -> {
                              if (message.record().offset() == 0
                                  && failures.incrementAndGet() < 3) {
                                throw new IllegalStateException("out of stock");
                              }
                              return process(message);
                            })
                        .via(committer)
                        .recoverWithRetries(1, Throwable.class, Source::empty))
            .to(Sink.ignore())
            .run(STREAMS.system());
    until("a record is processed", () -> !seen.isEmpty());
    await(control.shutdown());
    assertEquals("old0", seen.get(0));
  }

  @Test
  public void recordsThatAMergedWindowDropsBeforeItsOwnCommitterAreRepeated() throws Exception {
    Control control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .flatMapMerge(
                4,
                pair ->
                    pair.second()
                        .buffer(16, OverflowStrategy.backpressure())
                        .throttle(1, Duration.ofMillis(5))
                        .take(50)
                        .map(this::process)
                        .via(Committer.flow(AT_THE_END)))
            .to(Sink.ignore())
            .run(STREAMS.system());
    until("the last record is processed", () -> seen.contains("old99"));
    await(control.shutdown());
    assertEquals(values("old", 100), seen);
  }

  @Test
  public void aSlowStreamOfMergedWindowsRepeatsNothing() throws Exception {
    DrainingControl<Done> control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .flatMapMerge(4, pair -> pair.second().take(10))
            .mapAsync(
                40,
                message ->
                    new CompletableFuture<CommittableMessage<String, String>>()
                        .completeOnTimeout(
                            message,
                            message.record().offset() % 30 == 25 ? 1_500 : 0,
                            TimeUnit.MILLISECONDS))
            .map(this::process)
            .toMat(Committer.sink(AT_THE_END.withMaxBatch(1)), Consumer::createDrainingControl)
            .run(STREAMS.system());
    until("the last record is processed", () -> seen.contains("old99"));
    drain(control);
    assertEquals(values("old", 100), seen);
    assertEquals(Map.of(partition, 100L), STREAMS.committed(topic));
  }

  @Test
  public void asyncWindowsWithOffsetsStoredElsewhereStayInOrder() throws Exception {
    Control control =
        Consumer.plainPartitionedManualOffsetSource(
                member.withStopTimeout(Duration.ofHours(1)),
                Subscriptions.topics(topic),
                assigned ->
                    CompletableFuture.completedFuture(Map.of(partition, (long) seen.size())))
            .flatMapMerge(100, pair -> pair.second().take(10).async())
            .throttle(1, Duration.ofMillis(10))
            .to(Sink.foreach(record -> seen.add(record.value())))
            .run(STREAMS.system());
    until("the last record is stored", () -> seen.contains("old99"));
    await(control.shutdown());
    assertEquals(values("old", 100), seen);
  }

  @Test
  public void aFailureInANestedMergeCommitsNothingBeyondIt() throws Exception {
    UnaryOperator<CommittableMessage<String, String>> failing =
        message -> {
          throw new IllegalStateException("out of stock");
        };
    AtomicBoolean isFirst = new AtomicBoolean(true);
    DrainingControl<Done> control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .flatMapMerge(
                4,
                pair ->
                    (isFirst.getAndSet(false)
                            ? slowAtFirst(Source.lazySource(() -> pair.second().take(1)), failing)
                            : pair.second())
                        .map(this::process)
                        .via(Committer.flow(AT_THE_END.withMaxBatch(1))))
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(STREAMS.system());
    Assert.assertThrows(ExecutionException.class, () -> await(control.streamCompletion()));
    await(control.isShutdown());
    assertEquals(Map.of(), STREAMS.committed(topic));
  }

  @Test
  public void anAsyncStreamWithoutAnyCommitGetsItsRecordsTwiceAndThenAdvances() throws Exception {
    Control control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic))
            .flatMapMerge(4, pair -> pair.second().take(60).async())
            .to(Sink.foreach(this::process))
            .run(STREAMS.system());
    until("the last record is processed", () -> seen.contains("old99"));
    await(control.shutdown());
    assertEquals(
        Stream.concat(values("old", 60).stream(), values("old", 100).stream()).toList(), seen);
  }

  @Test
  public void aStreamThatFiltersOutAllItsRecordsAdvances() throws Exception {
    var committer = Committer.<ConsumerMessage.CommittableOffset>sink(AT_THE_END.withMaxBatch(1));
    Function<
            Source<CommittableMessage<String, String>, NotUsed>,
            Source<ConsumerMessage.CommittableOffset, NotUsed>>
        onlyTheLast =
            source ->
                source.take(40).filter(each -> each.record().offset() == 99).map(this::process);
    for (boolean isMerged : List.of(false, true)) {
      String group = STREAMS.topic(1);
      var partitions =
          Consumer.committablePartitionedSource(
                  member.withGroupId(group + "-group"), Subscriptions.topics(topic))
              .map(pair -> onlyTheLast.apply(pair.second()));
      DrainingControl<Done> control =
          (isMerged
                  ? partitions
                      .flatMapMerge(2, each -> each)
                      .toMat(committer, Consumer::createDrainingControl)
                  : partitions
                      .mapAsyncUnordered(2, each -> each.runWith(committer, STREAMS.system()))
                      .toMat(Sink.ignore(), Consumer::createDrainingControl))
              .run(STREAMS.system());
      Await.until(
          "the last record is committed",
          () -> STREAMS.committed(group).equals(Map.of(partition, 100L)));
      drain(control);
    }
    assertEquals(List.of("old99", "old99"), seen);
  }

  private void assertSkipsNothing(Steps steps, long failedOffset, boolean isTransactional)
      throws Exception {
    String out = STREAMS.topic(1);
    ConsumerSettings<String, String> settings =
        member.withGroupId(out + "-group").withProperty("isolation.level", "read_committed");
    AtomicBoolean hasFailed = new AtomicBoolean();
    UnaryOperator<CommittableMessage<String, String>> failing =
        message -> {
          if (message.record().offset() == failedOffset && !hasFailed.getAndSet(true)) {
            throw new IllegalStateException("out of stock");
          }
          return message;
        };
    Sink<Envelope<String, String, ConsumerMessage.Committable>, CompletionStage<Done>> sink =
        isTransactional
            ? Transactional.sink(STREAMS.producing(), out)
            : Producer.committableSink(
                STREAMS.producing(), AT_THE_END.withMaxInterval(Duration.ofMillis(50)));
    DrainingControl<Done> control =
        Consumer.committablePartitionedSource(settings, Subscriptions.topics(topic))
            .mapAsyncUnordered(
                2,
                pair ->
                    steps
                        .around(pair.second(), failing)
                        .map(message -> copy(message, out))
                        .runWith(sink, STREAMS.system())
                        .exceptionally(failure -> Done.done()))
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(STREAMS.system());
    Await.until("all is committed", () -> STREAMS.committed(out).equals(Map.of(partition, 100L)));
    drain(control);
    await(STREAMS.write(out, List.of("end")));
    List<String> written =
        await(
            Consumer.plainSource(settings, Subscriptions.assignment(new TopicPartition(out, 0)))
                .map(record -> record.value())
                .takeWhile(value -> !value.equals("end"))
                .runWith(Sink.seq(), STREAMS.system()));
    assertEquals(
        values("old", 100), isTransactional ? written : written.stream().distinct().toList());
  }

  private static Envelope<String, String, ConsumerMessage.Committable> copy(
      CommittableMessage<String, String> message, String to) {
    return ProducerMessage.single(
        new ProducerRecord<>(to, message.record().value()), message.committableOffset());
  }

  @Test
  public void aDrainWaitsForTheSinkOfEachPartition() throws Exception {
    String late = STREAMS.topic(1);
    await(STREAMS.write(late, List.of("late")));
    CompletableFuture<Done> firstSink = new CompletableFuture<>();
    DrainingControl<Done> control =
        Consumer.committablePartitionedSource(member, Subscriptions.topics(topic, late))
            .mapAsyncUnordered(
                2,
                pair ->
                    pair.second()
                        .mapAsync(
                            1,
                            message -> {
                              process(message);
                              return (pair.first().equals(partition)
                                      ? CompletableFuture.completedFuture(null)
                                      : firstSink)
                                  .thenApply(go -> copy(message, topic + "-out"));
                            })
                        .runWith(
                            Transactional.sink(STREAMS.producing(), pair.first().topic()),
                            STREAMS.system())
                        .thenApply(firstSink::complete))
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(STREAMS.system());
    until("all is in progress", () -> seen.size() == 101);
    drain(control);
    Await.until(
        "both are committed",
        () ->
            STREAMS
                .committed(topic)
                .equals(Map.of(partition, 100L, new TopicPartition(late, 0), 1L)));
  }

  @Test
  public void aSourceThatIsFencedAfterItsEndFailsItsTransaction() throws Exception {
    var settings = member.withGroupInstanceId("only").withProperty("heartbeat.interval.ms", "50");
    CompletableFuture<Void> gate = new CompletableFuture<>();
    var running =
        Consumer.committableSource(settings, Subscriptions.topics(topic))
            .mapAsync(
                1,
                message -> {
                  process(message);
                  return gate.thenApply(open -> copy(message, topic + "-out"));
                })
            .toMat(Transactional.sink(STREAMS.producing(), topic), Keep.both())
            .run(STREAMS.system());
    until("a record is in progress", () -> !seen.isEmpty());
    await(running.first().stop());
    DrainingControl<Done> successor = run(settings, Subscriptions.topics(topic));
    await(running.first().isShutdown());
    gate.complete(null);
    Assert.assertThrows(ExecutionException.class, () -> await(running.second()));
    drain(successor);
  }

  @Test
  public void aRecreatedTopicIsReadFromItsStartAndGetsItsOwnOffsets() throws Exception {
    for (int count : List.of(10, 200)) {
      DrainingControl<Done> control =
          run(
              member.withProperty("allow.auto.create.topics", "false"),
              Subscriptions.assignmentWithOffset(partition, 0));
      until("the first topic is read", () -> seen.size() == (count == 10 ? 100 : 10));
      seen.clear();
      recreate();
      await(STREAMS.write(topic, values("new", count)));
      until("the second topic is read", () -> seen.contains("new" + (count - 1)));
      drain(control);
      assertEquals(values("new", count), seen);
      assertEquals(Map.of(partition, (long) count), STREAMS.committed(topic));
      seen.clear();
    }
  }

  @Test
  public void aJobFailsIfItsTopicIsRecreatedBeforeItsFirstRecord() throws Exception {
    CompletableFuture<Done> isAssigned = new CompletableFuture<>();
    CompletableFuture<Map<TopicPartition, Long>> stored = new CompletableFuture<>();
    CompletionStage<Done> job =
        Consumer.plainPartitionedManualOffsetSource(
                member.withCompleteAtEndOffsets(true),
                Subscriptions.topics(topic),
                assigned -> {
                  isAssigned.complete(Done.done());
                  return stored;
                })
            .flatMapMerge(4, pair -> pair.second())
            .runWith(Sink.ignore(), STREAMS.system());
    await(isAssigned);
    recreate();
    await(STREAMS.write(topic, values("new", 100)));
    stored.complete(Map.of());
    String failure = Assert.assertThrows(ExecutionException.class, () -> await(job)).toString();
    assertTrue(failure, failure.contains("was deleted before"));
  }

  @Test
  public void aJobFailsIfItsTopicIsRecreatedBeforeTheEnd() throws Exception {
    String padding = "x".repeat(1_000);
    for (String protocol : List.of("classic", "consumer")) {
      for (int i = 0; i < 20; i++) {
        await(STREAMS.write(topic, List.of(padding)));
      }
      CompletableFuture<Done> recreated = new CompletableFuture<>();
      seen.clear();
      CompletionStage<Done> job =
          Consumer.plainSource(
                  member
                      .withGroupId(topic + protocol)
                      .withProperty("group.protocol", protocol)
                      .withProperty("max.partition.fetch.bytes", "1")
                      .withCompleteAtEndOffsets(true),
                  Subscriptions.topics(topic))
              .map(record -> seen.add(record.value()))
              .mapAsync(1, added -> recreated)
              .runWith(Sink.ignore(), STREAMS.system());
      until("the job has started", () -> !seen.isEmpty());
      recreate();
      recreated.complete(Done.done());
      String failure = Assert.assertThrows(ExecutionException.class, () -> await(job)).toString();
      assertTrue(failure, failure.contains("was deleted before"));
    }
  }

  @Test
  public void aSourceThatHasNotNoticedARecreationCommitsNothing() throws Exception {
    var running =
        Consumer.committableSource(member, Subscriptions.assignment(partition))
            .take(100)
            .map(this::process)
            .toMat(Sink.last(), Keep.both())
            .run(STREAMS.system());
    ConsumerMessage.CommittableOffset last = await(running.second());
    recreate();
    await(last.commitJavadsl());
    assertEquals(Map.of(), STREAMS.committed(topic));
    await(running.first().shutdown());
  }

  @Test
  public void aBrokerWithOutdatedMetadataCausesNoReplay() throws Exception {
    AtomicInteger lookups = new AtomicInteger();
    AtomicInteger reads = new AtomicInteger();
    BrokerLink flapping =
        new ForwardingLink(member.brokers()) {
          @Override
          public CompletionStage<ApiMessage> call(
              int broker, ApiMessage request, short version, Duration timeout) {
            return super.call(broker, request, version, timeout)
                .thenApply(
                    response -> {
                      if (broker == ANY
                          && response instanceof MetadataResponseData metadata
                          && lookups.getAndIncrement() % 2 == 0) {
                        metadata.topics().find(topic).setTopicId(new Uuid(7, 7));
                      }
                      return response;
                    });
          }

          @Override
          public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
            return reads.getAndIncrement() % 3 == 2
                ? CompletableFuture.failedFuture(new DisconnectException())
                : super.read(broker, request);
          }
        };
    DrainingControl<Done> control =
        run(
            member.withBrokers(new Brokers(flapping)).withProperty("fetch.max.wait.ms", "1"),
            Subscriptions.assignment(partition));
    until("the metadata has alternated", () -> lookups.get() > 8 && seen.contains("old99"));
    drain(control);
    assertEquals(values("old", 100), seen);
    assertEquals(Map.of(partition, 100L), STREAMS.committed(topic));
  }

  @Test
  public void aDeletedTopicStaysDeleted() throws Exception {
    ConsumerSettings<String, String> checking =
        member
            .withProperty("metadata.max.age.ms", "100")
            .withProperty("heartbeat.interval.ms", "100");
    List<DrainingControl<Done>> controls =
        List.of(
            run(checking, Subscriptions.topicPattern(topic)),
            run(checking.withGroupId(topic), Subscriptions.topics(topic)));
    until("both have read it", () -> seen.size() == 200);
    try (Admin admin = STREAMS.admin()) {
      admin.deleteTopics(List.of(topic)).all().get();
      for (String group : List.of(topic, topic + "-group")) {
        Await.until(
            "the partition is revoked",
            () ->
                admin.listTopics().names().get().contains(topic)
                    || admin
                        .describeConsumerGroups(List.of(group))
                        .all()
                        .get()
                        .get(group)
                        .members()
                        .stream()
                        .allMatch(each -> each.assignment().topicPartitions().isEmpty()));
      }
      for (DrainingControl<Done> control : controls) {
        drain(control);
      }
      assertFalse(admin.listTopics().names().get().contains(topic));
    }
  }

  @Test
  public void aTransactionalStreamFailsIfItsSourceClosesTooEarly() throws Exception {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    var running =
        Transactional.source(member, Subscriptions.topics(topic))
            .mapAsync(
                1,
                message -> {
                  seen.add(message.record().value());
                  return gate.thenApply(
                      open ->
                          ProducerMessage.single(
                              new ProducerRecord<String, String>(topic + "-out", "result"),
                              message.partitionOffset()));
                })
            .toMat(Transactional.sink(STREAMS.producing(), topic), Keep.both())
            .run(STREAMS.system());
    until("a record is in progress", () -> !seen.isEmpty());
    await(running.first().shutdown());
    gate.complete(null);
    Throwable failure =
        Assert.assertThrows(ExecutionException.class, () -> await(running.second()));
    assertTrue(failure.toString(), failure.getMessage().contains("stop-timeout"));
    assertEquals(Map.of(), STREAMS.committed(topic));
  }

  @Test
  public void aResetIsLogged() throws Exception {
    try (Admin admin = STREAMS.admin();
        LogLines log = new LogLines(PartitionFeed.class)) {
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(60))).all().get();
      await(
          run(
                  member.withCompleteAtEndOffsets(true),
                  Subscriptions.assignmentWithOffset(partition, 10))
              .streamCompletion());
      assertEquals(
          List.of("Resetting " + partition + " from offset 10 to 60: the offset is out of range"),
          log.containing(topic + "-0"));
    }
  }

  @Test
  public void aDrainTimeoutLeavesTheRestOfTheWindowUncommitted() throws Exception {
    Executor slow = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);
    DrainingControl<Done> control =
        Consumer.committableSource(member, Subscriptions.topics(topic))
            .via(
                Processor.parallelByKey(
                    ParallelSettings.create(1).withDrainTimeout(Duration.ZERO),
                    record -> CompletableFuture.runAsync(() -> seen.add(record.value()), slow)))
            .toMat(Committer.sink(AT_THE_END), Consumer::createDrainingControl)
            .run(STREAMS.system());
    until("a record is finished", () -> !seen.isEmpty());
    drain(control);
    assertFalse(seen.contains("old99"));
    assertEquals(Map.of(partition, (long) seen.size()), STREAMS.committed(topic));
  }

  @Test
  public void aBlockedStepDelaysNoCommit() throws Exception {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    DrainingControl<Done> control =
        Consumer.committableSource(member, Subscriptions.topics(topic))
            .map(
                message -> {
                  if (message.record().offset() == 5) {
                    gate.join();
                  }
                  return process(message);
                })
            .toMat(
                Committer.sink(AT_THE_END.withMaxInterval(Duration.ofMillis(50))),
                Consumer::createDrainingControl)
            .run(STREAMS.system());
    try {
      Await.until(
          "they are committed", () -> STREAMS.committed(topic).equals(Map.of(partition, 5L)));
    } finally {
      gate.complete(null);
    }
    drain(control);
  }

  @Test
  public void aDeserializerOnItsOwnDispatcherLosesNoRecordToACancellation() throws Exception {
    await(STREAMS.write(topic, values("old", 2_100).subList(100, 2_100)));
    String dispatcher = "akka.actor.default-blocking-io-dispatcher";
    Set<Boolean> wasOnDispatcher = ConcurrentHashMap.newKeySet();
    Deserializer<String> blocking =
        (name, bytes) -> {
          wasOnDispatcher.add(Thread.currentThread().getName().contains(dispatcher));
          return new String(bytes, StandardCharsets.UTF_8);
        };
    var settings =
        ConsumerSettings.create(member.brokers(), blocking, blocking)
            .withProperties(member.properties())
            .withDispatcher(dispatcher)
            .withClientId(topic);
    Control control =
        Consumer.plainPartitionedSource(settings, Subscriptions.topics(topic))
            .flatMapConcat(pair -> pair.second().take(700))
            .to(Sink.foreach(record -> seen.add(record.value())))
            .run(STREAMS.system());
    until("all is read", () -> seen.contains("old2099"));
    assertEquals(values("old", 2_100), seen);
    assertEquals(Set.of(true), wasOnDispatcher);

    MBeanServer jmx = ManagementFactory.getPlatformMBeanServer();
    ObjectName fetches =
        new ObjectName("kafka.consumer:type=consumer-fetch-manager-metrics,client-id=" + topic);
    assertEquals(2_100.0, jmx.getAttribute(fetches, "records-consumed-total"));
    await(control.shutdown());
    assertFalse(jmx.isRegistered(fetches));
  }
}
