package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.CommittableOffsetBatch;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;
import milena.streams.javadsl.Committer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A committer and its settings, without a broker. */
public class CommitterTest extends JUnitSuite {
  private static final GroupTopicPartition KEY = new GroupTopicPartition("billing", "orders", 0);
  private static final CommitterSettings THREES =
      CommitterSettings.create().withMaxBatch(3).withMaxInterval(Duration.ofHours(1));
  private static final CompletableFuture<Done> DONE =
      CompletableFuture.completedFuture(Done.getInstance());
  private static final RuntimeException FAILURE = new IllegalStateException("struck");

  private static ActorSystem system;

  private final List<Long> requested = new CopyOnWriteArrayList<>();
  private LongFunction<CompletionStage<Done>> results = offset -> DONE;
  private final OffsetKeeper keeper =
      positions -> {
        long offset = positions.iterator().next().offset();
        requested.add(offset);
        return results.apply(offset);
      };

  @BeforeClass
  public static void start() {
    String settings =
        """
        akka.actor.provider = local
        akka.loglevel = OFF
        akka.kafka.committer { max-batch = 7, parallelism = 3, when = NextOffsetObserved }
        milena.streams.committer.parallelism = 4
        akka.kafka.producer { parallelism = 5, kafka-clients { acks = 1, "linger.ms" = 9 } }
        milena.streams.producer.kafka-clients.acks = 0
        """;
    system =
        ActorSystem.create(
            "committer", ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
  }

  @AfterClass
  public static void stop() {
    TestKit.shutdownActorSystem(system);
  }

  private Source<CommittableOffset, NotUsed> offsets(long... offsets) {
    return Source.from(LongStream.of(offsets).boxed().toList())
        .map(
            offset ->
                new CommittableOffset(
                    KEY, new Position(KEY.topicPartition(), 1, offset + 1, -1, ""), keeper));
  }

  private static CompletionStage<List<Long>> batchSizes(
      Source<CommittableOffset, NotUsed> offsets,
      Flow<CommittableOffset, CommittableOffsetBatch, NotUsed> committer) {
    return offsets
        .via(committer)
        .map(CommittableOffsetBatch::batchSize)
        .runWith(Sink.seq(), system);
  }

  private static Throwable failureOf(CompletionStage<?> stream) {
    return Assert.assertThrows(ExecutionException.class, () -> await(stream)).getCause();
  }

  @Test
  public void commitsFullBatchesAndTheRestAtTheEnd() throws Exception {
    assertEquals(
        List.of(3L, 1L), await(batchSizes(offsets(0, 1, 2, 3), Committer.batchFlow(THREES))));
    assertEquals(List.of(3L, 4L), requested);
  }

  @Test
  public void aVeryLargeBatchKeepsItsSize() throws Exception {
    CompletionStage<List<Long>> sizes =
        batchSizes(
            offsets(LongStream.range(0, 10_000).toArray()),
            Committer.batchFlow(THREES.withMaxBatch(Long.MAX_VALUE)));
    assertEquals(List.of(10_000L), await(sizes));
    assertEquals(List.of(10_000L), requested);
  }

  @Test
  public void commitsAnUnfinishedBatchAfterItsInterval() throws Exception {
    CommittableOffsetBatch batch =
        await(
            offsets(5)
                .concat(Source.never())
                .via(Committer.batchFlow(THREES.withMaxInterval(Duration.ofMillis(20))))
                .runWith(Sink.head(), system));
    assertEquals(Map.of(KEY, 5L), batch.getOffsets());
  }

  @Test
  public void failsOnlyAfterCommittingWhatItHasGathered() throws Exception {
    CompletableFuture<Done> commit = new CompletableFuture<>();
    results = offset -> commit;
    CompletionStage<Done> stream =
        offsets(0, 1, 2)
            .map(
                offset -> {
                  if (offset.offset() == 2) {
                    throw FAILURE;
                  }
                  return offset;
                })
            .runWith(Committer.sink(THREES), system);
    until("the commit is requested", () -> requested.equals(List.of(2L)));
    assertFalse(stream.toCompletableFuture().isDone());
    commit.completeExceptionally(new IllegalArgumentException("does not hide the first failure"));
    assertSame(FAILURE, failureOf(stream));
  }

  @Test
  public void commitsWhatItHasGatheredWhenItIsCancelled() throws Exception {
    CompletableFuture<Done> first = new CompletableFuture<>();
    results = offset -> first;
    offsets(0, 1, 2, 3)
        .concat(Source.lazySource(() -> completing(first)))
        .via(Committer.flow(THREES))
        .runWith(Sink.head(), system);
    until("both are requested", () -> requested.equals(List.of(3L, 4L)));
  }

  private Source<CommittableOffset, NotUsed> completing(CompletableFuture<Done> commit) {
    commit.complete(Done.getInstance());
    return Source.never();
  }

  @Test
  public void aFailedCommitIsSupervised() throws Exception {
    results = offset -> offset == 3 ? CompletableFuture.failedFuture(FAILURE) : DONE;
    Flow<CommittableOffset, CommittableOffsetBatch, NotUsed> flow = Committer.batchFlow(THREES);
    assertSame(FAILURE, failureOf(batchSizes(offsets(0, 1, 2, 3), flow)));
    assertEquals(
        List.of(1L),
        await(
            batchSizes(
                offsets(0, 1, 2, 3),
                flow.addAttributes(
                    ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider())))));
  }

  @Test
  public void nextOffsetObservedHoldsTheLastOffsetBack() throws Exception {
    CommitterSettings settings = THREES.withCommitWhen(CommitWhen.nextOffsetObserved());
    assertEquals(
        List.of(2L), await(batchSizes(offsets(0, 0, 1, 1, 2, 2), Committer.batchFlow(settings))));
    assertEquals(List.of(2L), requested);
  }

  @Test
  public void parallelismLimitsTheCommitsInProgress() throws Exception {
    CompletableFuture<Done> first = new CompletableFuture<>();
    results =
        offset -> {
          assertTrue("the third commit waits", offset < 3 || first.isDone());
          return first;
        };
    CompletionStage<Done> stream =
        offsets(0, 1, 2).runWith(Committer.sink(THREES.withMaxBatch(1).withParallelism(2)), system);
    until("two are requested", () -> requested.size() >= 2);
    first.complete(Done.getInstance());
    await(stream);
    assertEquals(List.of(1L, 2L, 3L), requested);
  }

  @Test
  public void sendAndForgetDoesNotWaitForResults() throws Exception {
    results = offset -> new CompletableFuture<>();
    CommitterSettings settings = THREES.withDelivery(CommitDelivery.sendAndForget());
    assertEquals(
        List.of(3L, 1L), await(batchSizes(offsets(0, 1, 2, 3), Committer.batchFlow(settings))));
  }

  @Test
  public void settingsFallBackToAlpakkasSectionsAndThenToTheDefaults() {
    assertEquals(
        new CommitterSettings(7, Duration.ofSeconds(10), 4)
            .withCommitWhen(CommitWhen.NextOffsetObserved),
        CommitterSettings.create(system));
    ProducerSettings<String, String> producing =
        ProducerSettings.create(system, new StringSerializer(), new StringSerializer());
    assertEquals(5, producing.parallelism());
    assertEquals(Map.of("acks", "0", "linger.ms", "9"), producing.getProperties());
    assertEquals(Duration.ofMillis(100), producing.eosCommitInterval());
  }
}
