package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;
import milena.streams.javadsl.Processor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Parallel by key without a broker; each test ends the steps itself. */
public class ProcessorTest extends JUnitSuite {
  private static final ParallelSettings PARALLEL =
      ParallelSettings.create(10).withFailureTimeout(Duration.ofHours(1));
  private static ActorSystem system;

  private final RuntimeException failure = new IllegalStateException("out of stock");
  private final Map<Long, CompletableFuture<Done>> steps = new ConcurrentHashMap<>();
  private final List<Long> emitted = new CopyOnWriteArrayList<>();
  private final Set<Integer> revoked = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  private final OffsetKeeper source =
      new OffsetKeeper() {
        @Override
        public CompletionStage<Done> commit(Collection<Position> positions) {
          throw new AssertionError("Only a Committer commits");
        }

        @Override
        public boolean isCurrent(Position position) {
          return !revoked.contains(position.partition().partition());
        }

        @Override
        public boolean isClosed() {
          return isClosed;
        }
      };

  @BeforeClass
  public static void start() {
    system =
        ActorSystem.create(
            "processor",
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.load()));
  }

  @AfterClass
  public static void stop() {
    TestKit.shutdownActorSystem(system);
  }

  /** A record for each letter, which is its key; capital letters are in partition 1. */
  private Source<CommittableMessage<Character, String>, NotUsed> records(String keys) {
    return Source.from(
        IntStream.range(0, keys.length()).mapToObj(i -> message(keys.charAt(i), i)).toList());
  }

  private CommittableMessage<Character, String> message(char key, long offset) {
    int partition = Character.isUpperCase(key) ? 1 : 0;
    return new CommittableMessage<>(
        new ConsumerRecord<>("in", partition, offset, key, "value"),
        new CommittableOffset(
            new GroupTopicPartition("group", "in", partition),
            new Position(new TopicPartition("in", partition), 1, offset + 1, -1, ""),
            source));
  }

  private Flow<CommittableMessage<Character, String>, CommittableOffset, NotUsed> flow(
      ParallelSettings settings) {
    return Processor.parallelByKey(
        settings, record -> steps.computeIfAbsent(record.offset(), o -> new CompletableFuture<>()));
  }

  private CompletionStage<Done> run(Source<CommittableOffset, NotUsed> offsets) {
    return offsets.runForeach(offset -> emitted.add(offset.partitionOffset().offset()), system);
  }

  private CompletableFuture<Done> step(long offset) throws InterruptedException {
    until("step " + offset + " starts", () -> steps.containsKey(offset));
    return steps.get(offset);
  }

  private void finish(long... offsets) throws InterruptedException {
    for (long offset : offsets) {
      step(offset).complete(Done.getInstance());
    }
  }

  private static Throwable failureOf(CompletionStage<Done> stream) {
    return Assert.assertThrows(ExecutionException.class, () -> await(stream)).getCause();
  }

  @Test
  public void otherKeysPassASlowOneUpToTheWindow() throws Exception {
    CompletionStage<Done> stream = run(records("aabbc").via(flow(PARALLEL.withMaxWindow(4))));
    finish(2, 3);
    assertEquals(Set.of(0L, 2L, 3L), steps.keySet());
    assertEquals(List.of(), emitted);
    finish(0, 4, 1);
    await(stream);
    assertEquals(List.of(0L, 1L, 2L, 3L, 4L), emitted);
  }

  @Test
  public void aFailureWaitsForOlderRecordsAndEmitsNothingPastItself() throws Exception {
    CompletionStage<Done> stream = run(records("aabcb").via(flow(PARALLEL)));
    finish(3);
    step(2).completeExceptionally(failure);
    finish(0, 1);
    assertSame(failure, failureOf(stream));
    assertEquals(List.of(0L, 1L), emitted);
    assertEquals(Set.of(0L, 1L, 2L, 3L), steps.keySet());
  }

  @Test
  public void aHangingStepDelaysAFailureOnlyUntilTheTimeout() throws Exception {
    CompletionStage<Done> stream =
        run(records("ab").via(flow(PARALLEL.withFailureTimeout(Duration.ofMillis(20)))));
    step(1).completeExceptionally(failure);
    assertSame(failure, failureOf(stream));
  }

  @Test
  public void recordsBeforeAnUpstreamFailureAreFinished() throws Exception {
    CompletionStage<Done> stream =
        run(
            records("aax")
                .map(
                    message -> {
                      if (message.record().key() == 'x') {
                        throw failure;
                      }
                      return message;
                    })
                .via(flow(PARALLEL)));
    finish(0, 1);
    assertSame(failure, failureOf(stream));
    assertEquals(List.of(0L, 1L), emitted);
  }

  @Test
  public void resumingSkipsARecordWhoseStepThrowsOrReturnsNull() throws Exception {
    await(
        run(
            records("aaa")
                .via(
                    Processor.parallelByKey(
                        PARALLEL,
                        record -> {
                          if (record.offset() == 0) {
                            throw failure;
                          }
                          return record.offset() == 1 ? null : CompletableFuture.completedStage(1);
                        }))
                .withAttributes(
                    ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))));
    assertEquals(List.of(0L, 1L, 2L), emitted);
  }

  @Test
  public void aRevokedPartitionFreesTheWindowWhileItsStepHangs() throws Exception {
    CompletionStage<Done> stream = run(records("aaaB").via(flow(PARALLEL.withMaxWindow(3))));
    CompletableFuture<Done> hanging = step(0);
    revoked.add(0);
    finish(3);
    hanging.completeExceptionally(failure);
    await(stream);
    assertEquals(Set.of(0L, 3L), steps.keySet());
    assertEquals(List.of(3L), emitted);
  }

  @Test
  public void aSourceThatIsShutDownBeforeItsRecordsAreProcessedFailsTheStream() throws Exception {
    CompletionStage<Done> stream = run(records("aaa").via(flow(PARALLEL)));
    step(0);
    isClosed = true;
    finish(0);
    assertTrue(failureOf(stream).getMessage().contains("drainAndShutdown"));
    assertEquals(Set.of(0L), steps.keySet());
  }

  @Test
  public void limitsThatWouldStopTheFlowAreRejected() {
    Assert.assertThrows(ConfigException.class, () -> ParallelSettings.create(0));
    Assert.assertThrows(ConfigException.class, () -> PARALLEL.withMaxWindow(0));
    Assert.assertThrows(ConfigException.class, () -> PARALLEL.withMaxWaitingBytes(0));
  }
}
