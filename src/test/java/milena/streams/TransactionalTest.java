package milena.streams;

import static milena.streams.FakeBroker.in;
import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.Materializer;
import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import milena.client.Calls;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.TransactionalMessage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Results;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Transactional;
import milena.streams.link.BrokerLink;
import milena.testing.SeedRule;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Transactional streams with a broker in memory. */
public class TransactionalTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private ActorSystem system;

  @Before
  public void start() {
    system =
        ActorSystem.create(
            "program",
            ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = WARNING")
                .withFallback(ConfigFactory.load()));
  }

  @After
  public void stop() {
    TestKit.shutdownActorSystem(system);
  }

  private static ConsumerSettings<String, String> consuming(FakeBroker broker) {
    return ConsumerSettings.create(
            new Brokers(broker), new StringDeserializer(), new StringDeserializer())
        .withGroupId("group")
        .withProperty("heartbeat.interval.ms", "5");
  }

  private static Source<TransactionalMessage<String, String>, Consumer.Control> source(
      FakeBroker broker) {
    return Transactional.source(consuming(broker), Subscriptions.topics("in"));
  }

  private static ProducerSettings<String, String> producing(FakeBroker broker) {
    return ProducerSettings.create(
            new Brokers(broker), new StringSerializer(), new StringSerializer())
        .withProperty("retry.backoff.ms", "5")
        .withEosCommitInterval(Duration.ofMillis(10));
  }

  private static Envelope<String, String, CommittableOffset> copy(
      TransactionalMessage<String, String> message) {
    return ProducerMessage.single(
        new ProducerRecord<String, String>("out", message.record().value()),
        message.partitionOffset());
  }

  /** Asserts that each record below the committed offsets was written once, and no other. */
  private static void assertExactlyOnce(FakeBroker broker) {
    assertEquals(List.copyOf(broker.processed()), broker.committed().stream().sorted().toList());
  }

  @Test
  public void resultsAndOffsetsAreCommittedTogether() throws Exception {
    FakeBroker broker = new FakeBroker(3, 1_000);
    DrainingControl<Done> running =
        source(broker)
            .map(TransactionalTest::copy)
            .toMat(Transactional.sink(producing(broker), "tx"), Consumer::createDrainingControl)
            .run(system);
    until("all is committed", () -> broker.committedRecords() == 3_000);
    await(running.drainAndShutdown(system.dispatcher()));
    assertExactlyOnce(broker);
    assertEquals(3_000, broker.processed().size());
    assertEquals(0, broker.aborted());
  }

  @Test
  public void lostRequestsAndResponsesChangeNothing() throws Exception {
    FakeBroker broker = new FakeBroker(3, 1_000, seeds.random(), 0.05);
    DrainingControl<Done> running =
        source(broker)
            .map(TransactionalTest::copy)
            .toMat(Transactional.sink(producing(broker), "tx"), Consumer::createDrainingControl)
            .run(system);
    until("all is committed", () -> broker.committedRecords() >= 3_000);
    await(running.drainAndShutdown(system.dispatcher()));
    assertExactlyOnce(broker);
    assertEquals(0, broker.aborted());
  }

  @Test
  public void aTransactionIsAbortedIfItsOffsetsFindNoCoordinator() {
    FakeBroker broker = new FakeBroker(1, 10);
    BrokerLink losingOffsets =
        new ForwardingLink(new Brokers(broker)) {
          @Override
          public CompletionStage<ApiMessage> call(
              int to, ApiMessage request, short version, Duration timeout) {
            return request instanceof TxnOffsetCommitRequestData
                ? CompletableFuture.failedFuture(new DisconnectException("lost"))
                : super.call(to, request, version, timeout);
          }
        };
    CompletionStage<Done> running =
        Transactional.source(
                consuming(broker).withBrokers(new Brokers(losingOffsets)),
                Subscriptions.topics("in"))
            .map(TransactionalTest::copy)
            .runWith(
                Transactional.sink(producing(broker).withProperty("max.block.ms", "1000"), "tx"),
                system);
    Throwable cause =
        Assert.assertThrows(ExecutionException.class, () -> await(running)).getCause();
    assertEquals(TimeoutException.class, cause.getClass());
    assertEquals(0, broker.committedRecords());
  }

  @Test
  public void offsetsCanBeTheContext() throws Exception {
    FakeBroker broker = new FakeBroker(2, 100);
    DrainingControl<Done> running =
        Transactional.sourceWithOffsetContext(consuming(broker), Subscriptions.topics("in"))
            .map(
                record ->
                    ProducerMessage.single(
                        new ProducerRecord<String, String>("out", record.value())))
            .toMat(
                Transactional.sinkWithOffsetContext(producing(broker), "tx"),
                Consumer::createDrainingControl)
            .run(system);
    until("all is committed", () -> broker.committedRecords() == 200);
    await(running.drainAndShutdown(system.dispatcher()));
    assertExactlyOnce(broker);
  }

  @Test
  public void elementsMayHaveAnyNumberOfRecords() throws Exception {
    FakeBroker broker = new FakeBroker(1, 30);
    List<Results<String, String, CommittableOffset>> results =
        await(
            source(broker)
                .map(
                    message -> {
                      ProducerRecord<String, String> record =
                          new ProducerRecord<>("out", message.record().value());
                      return switch ((int) message.record().offset() % 3) {
                        case 0 -> copy(message);
                        case 1 ->
                            ProducerMessage.multi(
                                List.of(record, record), message.partitionOffset());
                        default ->
                            ProducerMessage.<String, String, CommittableOffset>passThrough(
                                message.partitionOffset());
                      };
                    })
                .via(Transactional.flow(producing(broker), "tx"))
                .take(30)
                .runWith(Sink.seq(), system));
    for (int i = 0; i < 30; i++) {
      assertEquals(i, results.get(i).passThrough().partitionOffset().offset());
    }
    assertEquals(30, broker.committedRecords());
    assertEquals("also those without records", 30, broker.committedOffset(0));
  }

  @Test
  public void aFailureAbortsAndTheNextStreamGoesOn() throws Exception {
    FakeBroker broker = new FakeBroker(2, 500);
    for (int failing : List.of(100, 300, 499)) {
      CompletionStage<Done> failed =
          source(broker)
              .map(
                  message -> {
                    if (message.record().offset() == failing) {
                      throw new IllegalStateException("struck");
                    }
                    return copy(message);
                  })
              .runWith(Transactional.sink(producing(broker), "tx"), system);
      Throwable cause =
          Assert.assertThrows(ExecutionException.class, () -> await(failed)).getCause();
      assertEquals("struck", cause.getMessage());
      assertExactlyOnce(broker);
    }
    DrainingControl<Done> rest =
        source(broker)
            .map(TransactionalTest::copy)
            .toMat(Transactional.sink(producing(broker), "tx"), Consumer::createDrainingControl)
            .run(system);
    until("all is committed", () -> broker.committedRecords() >= 1_000);
    await(rest.drainAndShutdown(system.dispatcher()));
    assertExactlyOnce(broker);
    assertEquals(1_000, broker.processed().size());
  }

  @Test
  public void aFailureBehindTheFlowAbortsWhatItHasNotSeen() throws Exception {
    FakeBroker broker = new FakeBroker(1, 1_000);
    List<String> seen = new ArrayList<>();
    CompletionStage<Done> failed =
        source(broker)
            .map(TransactionalTest::copy)
            .via(Transactional.flow(producing(broker).withParallelism(10), "tx"))
            .map(
                result -> {
                  if (seen.size() == 55) {
                    throw new IllegalStateException("struck");
                  }
                  return seen.add("" + result.passThrough().partitionOffset().offset());
                })
            .runWith(Sink.ignore(), system);
    Assert.assertThrows(ExecutionException.class, () -> await(failed));
    assertTrue("seen results are committed", broker.committedRecords() >= 55);
    assertExactlyOnce(broker);
  }

  @Test
  public void aSecondSinkWithTheSameIdFencesTheFirst() throws Exception {
    FakeBroker broker = new FakeBroker(1, 1_000_000);
    CompletionStage<Done> first =
        source(broker)
            .map(TransactionalTest::copy)
            .runWith(Transactional.sink(producing(broker), "tx"), system);
    until("it flows", () -> broker.committedRecords() > 100);
    Source.<Envelope<String, String, CommittableOffset>>maybe()
        .runWith(Transactional.sink(producing(broker), "tx"), system);
    Throwable cause = Assert.assertThrows(ExecutionException.class, () -> await(first)).getCause();
    assertEquals(ProducerFencedException.class, cause.getClass());
    assertExactlyOnce(broker);
  }

  @Test
  public void transactionsAreBoundedAndNeverEmpty() throws Exception {
    FakeBroker broker = new FakeBroker(1, 100);
    SinkQueueWithCancel<Results<String, String, CommittableOffset>> results =
        source(broker)
            .map(TransactionalTest::copy)
            .via(Transactional.flow(producing(broker).withParallelism(10), "tx"))
            .runWith(Sink.queue(), system);
    until(
        "nobody wants the results, but they are committed", () -> broker.committedRecords() >= 20);
    assertTrue("" + broker.transactions(), broker.transactions().stream().allMatch(n -> n <= 10));
    for (int i = 0; i < 100; i++) {
      assertEquals(i, await(results.pull()).orElseThrow().passThrough().partitionOffset().offset());
    }
    assertEquals(100, broker.committedRecords());
    int before = broker.transactions().size();
    // Ten intervals without records.
    await(Source.single(1).initialDelay(Duration.ofMillis(100)).runWith(Sink.ignore(), system));
    assertEquals(before, broker.transactions().size());
    assertTrue("" + broker.transactions(), broker.transactions().stream().allMatch(n -> n > 0));
    results.cancel();
    until("the group may give the partitions to others at once", broker::hasLeft);
  }

  @Test
  public void aMemberThatWasRemovedCommitsNothing() throws Exception {
    FakeBroker broker = new FakeBroker(2, 1_000_000);
    CompletionStage<Done> removed =
        source(broker)
            .map(TransactionalTest::copy)
            .runWith(
                Transactional.sink(
                    producing(broker).withEosCommitInterval(Duration.ofMillis(200)), "tx"),
                system);
    until("it flows", () -> broker.committedRecords() > 100);
    until("the member is removed within a transaction", broker::removeMember);
    Throwable cause =
        Assert.assertThrows(ExecutionException.class, () -> await(removed)).getCause();
    assertEquals(CommitFailedException.class, cause.getClass());
    assertExactlyOnce(broker);
    assertEquals(1, broker.aborted());
  }

  @Test
  public void partitionsGoWhenTheirTransactionHasEnded() throws Exception {
    rebalanceOften("org.apache.kafka.clients.consumer.RangeAssignor");
  }

  @Test
  public void cooperativeMembersEndTheirTransactionsToo() throws Exception {
    rebalanceOften("org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
  }

  @Test
  public void aRebalanceCommitsTheTransactionWhileAStepBlocks() throws Exception {
    FakeBroker broker = new FakeBroker(1, 5);
    CountingLink link = new CountingLink(new Brokers(broker), false);
    ProducerSettings<String, String> settings =
        producing(broker).withBrokers(link.brokers()).withEosCommitInterval(Duration.ofHours(1));
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    source(broker)
        .map(
            message -> {
              if (message.record().offset() == 1) {
                unblocked.join();
              }
              return copy(message);
            })
        .runWith(Transactional.sink(settings, "tx"), system);
    try {
      until("the transaction is open", () -> link.writes.get() > 0);
      broker.rebalance();
      until("the group is stable", broker::isStable);
      assertEquals(List.of("0:0"), broker.committed());
    } finally {
      unblocked.complete(null);
    }
  }

  @Test
  public void aBlockedStreamCommitsNothingAfterItsMaterializerIsShutDown() throws Exception {
    FakeBroker broker = new FakeBroker(1, 5);
    Materializer materializer = Materializer.createMaterializer(system);
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    source(broker)
        .map(
            message -> {
              materializer.shutdown();
              return copy(message);
            })
        .mapConcat(
            envelope ->
                List.of(
                    CompletableFuture.completedFuture(envelope),
                    unblocked.thenApply(none -> envelope)))
        .map(CompletableFuture::join)
        .runWith(Transactional.sink(producing(broker), "tx"), materializer);
    try {
      until("the transaction has ended", () -> broker.aborted() + broker.committedRecords() > 0);
      assertEquals(List.of(), broker.committed());
    } finally {
      unblocked.complete(null);
    }
  }

  @Test
  public void aTimeoutOfTheOffsetsNamesTheGroupAndTheSetting() throws Exception {
    FakeBroker broker = new FakeBroker(1, 5);
    Brokers silent =
        new Brokers(
            new ForwardingLink(new Brokers(broker)) {
              @Override
              public CompletionStage<ApiMessage> call(
                  int to, ApiMessage request, short version, Duration timeout) {
                return request instanceof TxnOffsetCommitRequestData
                    ? new CompletableFuture<>()
                    : super.call(to, request, version, timeout);
              }
            });
    CompletionStage<Done> stream =
        Transactional.source(
                consuming(broker).withBrokers(silent).withCommitTimeout(Duration.ofMillis(50)),
                Subscriptions.topics("in"))
            .map(TransactionalTest::copy)
            .runWith(Transactional.sink(producing(broker), "tx"), system);
    assertEquals(
        "Adding the offsets of the group group to a transaction of tx (commit-timeout) did not succeed within 50 ms",
        await(stream.handle((done, failure) -> Calls.unwrapped(failure).getMessage())));
  }

  private void rebalanceOften(String assignor) throws Exception {
    FakeBroker broker = new FakeBroker(3, 100_000, seeds.random(), 0.02);
    DrainingControl<Done> running =
        Transactional.source(
                consuming(broker).withProperty("partition.assignment.strategy", assignor),
                Subscriptions.topics("in"))
            .buffer(50, OverflowStrategy.backpressure())
            .map(TransactionalTest::copy)
            .toMat(Transactional.sink(producing(broker), "tx"), Consumer::createDrainingControl)
            .run(system);
    for (int round = 0; round < 10; round++) {
      int before = broker.committedRecords();
      until("it flows", () -> broker.committedRecords() > before + 100);
      switch (round % 3) {
        case 0 -> broker.rebalance(in(0));
        case 1 -> broker.rebalance(in(1), in(2));
        default -> broker.rebalance(in(0), in(1), in(2));
      }
      until("the group is stable", broker::isStable);
    }
    await(running.drainAndShutdown(system.dispatcher()));
    assertEquals(0, broker.joinsInTransaction());
    assertExactlyOnce(broker);
    assertEquals(0, broker.aborted());
  }
}
