package milena.kafka.transaction;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import milena.common.ProducerIdAndEpoch;
import milena.common.TopicIdPartition;
import milena.it.fixture.Await;
import milena.kafka.api.ImageBox;
import milena.metadata.DeletedTopic;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.End;
import milena.transaction.message.TransactionRequest.Expire;
import milena.transaction.message.TransactionState;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The coordinator's node is broker 1. The test is the brokers that write the markers. */
public class MarkerSenderTest extends JUnitSuite {
  private static final int SELF = 1;

  private record Sent(
      int broker, WriteTxnMarkersRequestData request, CompletableFuture<ApiMessage> reply) {
    Set<String> partitions() {
      Set<String> all = new TreeSet<>();
      for (WritableTxnMarker marker : request.markers()) {
        for (var topic : marker.topics()) {
          topic.partitionIndexes().forEach(index -> all.add(topic.name() + "-" + index));
        }
      }
      return all;
    }

    void respond(Errors error) {
      WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
      for (WritableTxnMarker marker : request.markers()) {
        WritableTxnMarkerResult result =
            new WritableTxnMarkerResult().setProducerId(marker.producerId());
        for (var topic : marker.topics()) {
          result
              .topics()
              .add(
                  new WritableTxnMarkerTopicResult()
                      .setName(topic.name())
                      .setPartitions(
                          topic.partitionIndexes().stream()
                              .map(
                                  index ->
                                      new WritableTxnMarkerPartitionResult()
                                          .setPartitionIndex(index)
                                          .setErrorCode(error.code()))
                              .toList()));
        }
        response.markers().add(result);
      }
      reply.complete(response);
    }
  }

  private final ActorTestKit kit = ActorTestKit.create("markers");
  private final TestProbe<Sent> sent = kit.createTestProbe();
  private final TestProbe<TransactionState> states = kit.createTestProbe();
  private final ImageBox images = new ImageBox();
  private final StoredTransactions coordinators = new StoredTransactions();
  private final Uuid topic = Uuid.randomUuid();
  private final Uuid coordinated = Uuid.randomUuid();

  @Before
  public void start() {
    create(coordinated, Topic.TRANSACTION_STATE_TOPIC_NAME, SELF);
    create(topic, "t", 2, 2, 3);
    coordinators.follow(view -> states.getRef().tell(view.metadata().state()));
    kit.spawn(
        MarkerSender.create(
            SELF,
            images,
            coordinators.access(),
            (broker, request, version, timeout) -> {
              CompletableFuture<ApiMessage> response = new CompletableFuture<>();
              sent.getRef().tell(new Sent(broker, (WriteTxnMarkersRequestData) request, response));
              return response;
            }));
  }

  @After
  public void stop() {
    kit.shutdownTestKit();
  }

  @Test
  public void eachLeaderGetsItsMarkersAndTheTransactionIsCompleteWithTheLast() {
    ProducerIdAndEpoch producer = end("x", true, 0, 1, 2);
    Sent two = sent.receiveMessage();
    Sent three = sent.receiveMessage();
    if (two.broker() == 3) {
      Sent first = two;
      two = three;
      three = first;
    }
    assertEquals(Set.of("t-0", "t-1"), two.partitions());
    assertEquals(Set.of("t-2"), three.partitions());
    WritableTxnMarker marker = two.request().markers().get(0);
    assertEquals(producer.producerId(), marker.producerId());
    assertEquals("the next epoch", producer.producerEpoch() + 1, marker.producerEpoch());
    assertTrue(marker.transactionResult());
    assertEquals(StoredTransactions.EPOCH, marker.coordinatorEpoch());
    assertEquals(2, marker.transactionVersion());
    two.respond(Errors.NONE);
    three.respond(Errors.NONE);
    await(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  public void transactionsThatEndMeanwhileGoTogetherInTheNextRequest() {
    end("a", true, 0);
    Sent first = sent.receiveMessage();
    end("b", false, 0);
    end("c", true, 1);
    sent.expectNoMessage(Duration.ofMillis(50));
    first.respond(Errors.NONE);
    Sent next = sent.receiveMessage();
    assertEquals(2, next.request().markers().size());
    assertEquals(Set.of("t-0", "t-1"), next.partitions());
  }

  @Test
  public void markersAreSentAgainToTheNewLeader() {
    for (Errors error : List.of(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NOT_ENOUGH_REPLICAS)) {
      end("x-" + error, true, 0);
      Sent rejected = sent.receiveMessage();
      lead(0, 5 - rejected.broker());
      rejected.respond(error);
      Sent again = sent.receiveMessage();
      assertEquals(5 - rejected.broker(), again.broker());
      lead(0, rejected.broker());
      again.reply().completeExceptionally(new IOException("closed"));
      Sent last = sent.receiveMessage();
      assertEquals(rejected.broker(), last.broker());
      last.respond(Errors.NONE);
      await(TransactionState.COMPLETE_COMMIT);
    }
  }

  @Test
  public void aDeletedTopicNeedsNoMarker() {
    images.apply(new TopicEvent.TopicDeleted(topic));
    end("x", false, 0, 2);
    await(TransactionState.COMPLETE_ABORT);
  }

  @Test
  public void aPartitionWithoutLeaderKeepsTheTransactionOpen() {
    lead(0, PartitionImage.NO_LEADER);
    end("x", true, 0, 2);
    sent.receiveMessage().respond(Errors.NONE);
    sent.expectNoMessage(Duration.ofMillis(150));
    assertEquals(
        "those still without a marker",
        Set.of(new TopicPartition("t", 0)),
        coordinators.get("x").partitions());
    lead(0, 3);
    sent.receiveMessage().respond(Errors.NONE);
    await(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  public void theCoordinatorIsToldUntilItHasTakenNote() {
    end("x", true, 0);
    Sent markers = sent.receiveMessage();
    coordinators.rejection = Errors.COORDINATOR_NOT_AVAILABLE;
    markers.respond(Errors.NONE);
    sent.expectNoMessage(Duration.ofMillis(150));
    coordinators.rejection = Errors.NONE;
    await(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  public void anotherCoordinatorTakesOver() {
    end("x", true, 0);
    Sent rejected = sent.receiveMessage();
    images.apply(
        new TopicEvent.PartitionChanged(new TopicIdPartition(coordinated, 0), ledBy(SELF + 1, 1)));
    rejected.respond(Errors.TRANSACTION_COORDINATOR_FENCED);
    sent.expectNoMessage(Duration.ofMillis(150));
  }

  @Test
  public void aCoordinatorThatHasReadItsStateAgainWantsAllMarkersAgain() {
    end("x", true, 0, 2);
    TransactionView stored = coordinators.list().get(0);
    Sent first = sent.receiveMessage();
    Sent second = sent.receiveMessage();
    first.respond(Errors.NONE);
    states.awaitAssert(
        () -> {
          assertEquals(1, coordinators.get("x").partitions().size());
          return null;
        });
    coordinators.restore(stored);
    Sent again = sent.receiveMessage();
    assertEquals(first.partitions(), again.partitions());
    again.respond(Errors.NONE);
    second.respond(Errors.NONE);
    await(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  public void aViewOfTheCoordinatorBeforeComesTooLate() {
    end("x", true, 0);
    Sent markers = sent.receiveMessage();
    TransactionView view = coordinators.list().get(0);
    coordinators.restore(
        new TransactionView(view.id(), view.coordinatorEpoch() - 1, view.metadata()));
    markers.respond(Errors.NONE);
    await(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  public void markersAreSentAgainAfterAnUnexpectedError() {
    ActorTestKit other = ActorTestKit.create("failing", ManualTime.config());
    try {
      AtomicInteger calls = new AtomicInteger();
      other.spawn(
          MarkerSender.create(
              SELF,
              images,
              coordinators.access(),
              (broker, request, version, timeout) -> {
                if (calls.incrementAndGet() == 1) {
                  throw new IllegalStateException("A fault of this test");
                }
                sent.getRef().tell(new Sent(broker, (WriteTxnMarkersRequestData) request, null));
                return new CompletableFuture<>();
              }));
      end("x", true, 0);
      sent.receiveMessage();
      while (calls.get() < 2) {
        ManualTime.get(other.system()).timePasses(Duration.ofMinutes(1));
      }
      assertEquals(Set.of("t-0"), sent.receiveMessage().partitions());
    } finally {
      other.shutdownTestKit();
    }
  }

  @Test
  public void anUndeletedTopicGetsItsMarkerBeforeTheProducersNextTransaction() {
    abortWhileDeleted();
    Set<TopicPartition> first = Set.of(new TopicPartition("t", 0));
    var next = new AddPartitions(coordinators.init("x"), first, (short) 2, Set.of(topic));
    create(topic, "t", 2);
    images.apply(DeletedTopic.find(images.current(), topic).orElseThrow().removed());

    Sent deferred = sent.receiveMessage();
    assertFalse(deferred.request().markers().get(0).transactionResult());
    assertEquals(Errors.CONCURRENT_TRANSACTIONS, errorOf(next));
    deferred.respond(Errors.NONE);
    Await.until("the partition is added", () -> errorOf(next) == Errors.NONE);
  }

  @Test
  public void anIdKeepsItsDeferredMarkersUntilTheGracePeriodEnds() {
    abortWhileDeleted();
    errorOf(new Expire(0));
    assertEquals(1, coordinators.get("x").deferred().size());

    images.apply(DeletedTopic.find(images.current(), topic).orElseThrow().removed());
    Await.until("the markers are dropped", () -> coordinators.get("x").deferred().isEmpty());
    sent.expectNoMessage(Duration.ZERO);
  }

  private void abortWhileDeleted() {
    ProducerIdAndEpoch producer = coordinators.init("x");
    errorOf(
        new AddPartitions(producer, Set.of(new TopicPartition("t", 0)), (short) 2, Set.of(topic)));
    images.apply(DeletedTopic.of(images.current(), images.current().topic(topic), 0).stored());
    images.apply(new TopicEvent.TopicDeleted(topic));
    errorOf(new End(producer, false, (short) 2));
    await(TransactionState.COMPLETE_ABORT);
  }

  private Errors errorOf(TransactionRequest request) {
    return coordinators.ask("x", request).toCompletableFuture().join().error();
  }

  /** Ends a transaction with these partitions of the topic. */
  private ProducerIdAndEpoch end(String id, boolean commit, int... partitions) {
    ProducerIdAndEpoch producer = coordinators.init(id);
    Set<TopicPartition> all = new HashSet<>();
    for (int partition : partitions) {
      all.add(new TopicPartition("t", partition));
    }
    coordinators.ask(id, new AddPartitions(producer, all, (short) 2));
    coordinators.ask(id, new End(producer, commit, (short) 2));
    return producer;
  }

  private void await(TransactionState wanted) {
    states.fishForMessage(
        Duration.ofSeconds(10),
        state ->
            state == wanted ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore());
  }

  private void create(Uuid id, String name, int... leaders) {
    images.apply(
        new TopicEvent.TopicCreated(
            id, name, Arrays.stream(leaders).mapToObj(leader -> ledBy(leader, 0)).toList()));
  }

  private void lead(int partition, int leader) {
    TopicIdPartition id = new TopicIdPartition(topic, partition);
    int epoch = images.current().partition(id).partitionEpoch() + 1;
    images.apply(new TopicEvent.PartitionChanged(id, ledBy(leader, epoch)));
  }

  private static PartitionImage ledBy(int leader, int epoch) {
    return new PartitionImage(
        List.of(1, 2, 3),
        List.of(Uuid.ZERO_UUID, Uuid.ZERO_UUID, Uuid.ZERO_UUID),
        List.of(1, 2, 3),
        List.of(),
        leader,
        epoch,
        epoch);
  }
}
