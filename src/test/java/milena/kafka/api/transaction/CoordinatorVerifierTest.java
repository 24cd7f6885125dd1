package milena.kafka.api.transaction;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import milena.common.ProducerIdAndEpoch;
import milena.kafka.api.ImageBox;
import milena.kafka.api.RequestContexts;
import milena.kafka.transaction.CoordinatorVerifier;
import milena.kafka.transaction.StoredTransactions;
import milena.kafka.transaction.TransactionPartitions;
import milena.kafka.transaction.TransactionVerifier.Mode;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Two brokers: the test is the connection between them. */
public class CoordinatorVerifierTest extends JUnitSuite {
  private static final int COORDINATOR = 1;
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private record Sent(
      AddPartitionsToTxnRequestData request, CompletableFuture<ApiMessage> response) {
    List<String> ids() {
      return request.transactions().stream().map(each -> each.transactionalId()).toList();
    }
  }

  private final ImageBox images = new ImageBox();
  private final StoredTransactions coordinators = new StoredTransactions();
  private final TransactionPartitions partitions =
      new TransactionPartitions(images, coordinators.access());
  private boolean verifies = true;
  private final Queue<Sent> sent = new ArrayDeque<>();
  private final CoordinatorVerifier elsewhere = verifier(COORDINATOR + 1);

  private CoordinatorVerifier verifier(int nodeId) {
    return new CoordinatorVerifier(
        nodeId,
        images,
        partitions,
        (broker, request, version, timeout) -> {
          assertEquals(COORDINATOR, broker);
          CompletableFuture<ApiMessage> response = new CompletableFuture<>();
          sent.add(new Sent((AddPartitionsToTxnRequestData) request, response));
          return response;
        },
        () -> verifies);
  }

  private void createTopics() {
    for (String topic : List.of("t", Topic.TRANSACTION_STATE_TOPIC_NAME)) {
      images.apply(
          new TopicEvent.TopicCreated(
              Uuid.randomUuid(),
              topic,
              List.of(
                  new PartitionImage(
                      List.of(COORDINATOR),
                      List.of(Uuid.ZERO_UUID),
                      List.of(COORDINATOR),
                      List.of(),
                      COORDINATOR,
                      0,
                      0))));
    }
  }

  @Test
  public void aCoordinatorOnThisNodeNeedsNoNetwork() {
    createTopics();
    ProducerIdAndEpoch producer = begin("x");
    CoordinatorVerifier here = verifier(COORDINATOR);
    assertEquals(Errors.TRANSACTION_ABORTABLE, ask(here, "x", producer, Mode.VERIFY).join());
    assertEquals(Errors.NONE, ask(here, "x", producer, Mode.ADD).join());
    assertEquals(Errors.NONE, ask(here, "x", producer, Mode.VERIFY).join());
    begin("x");
    assertEquals(Errors.INVALID_PRODUCER_EPOCH, ask(here, "x", producer, Mode.VERIFY).join());
    assertTrue(sent.isEmpty());
  }

  @Test
  public void transactionsThatComeMeanwhileGoTogetherInTheNextRequest() {
    createTopics();
    var first = ask(elsewhere, "a", begin("a"), Mode.ADD);
    var second = ask(elsewhere, "b", begin("b"), Mode.ADD);
    var third = ask(elsewhere, "c", begin("c"), Mode.VERIFY);
    assertEquals(List.of("a"), sent.peek().ids());
    respond(sent.remove());
    assertEquals(Errors.NONE, first.join());
    assertEquals(List.of("b", "c"), sent.peek().ids());
    respond(sent.remove());
    assertEquals(Errors.NONE, second.join());
    assertEquals(Errors.TRANSACTION_ABORTABLE, third.join());
    assertTrue(sent.isEmpty());
    ask(elsewhere, "a", begin("a"), Mode.ADD);
    assertEquals("an idle broker is asked at once", 1, sent.size());
  }

  @Test
  public void ofOneIdOnlyTheNewestIsAsked() {
    createTopics();
    ask(elsewhere, "busy", begin("busy"), Mode.ADD);
    ProducerIdAndEpoch old = begin("x");
    ProducerIdAndEpoch present = begin("x");
    var fenced = ask(elsewhere, "x", old, Mode.ADD);
    var repeated = ask(elsewhere, "x", present, Mode.ADD);
    var last = ask(elsewhere, "x", present, Mode.ADD);
    var late = ask(elsewhere, "x", old, Mode.ADD);
    assertEquals(Errors.INVALID_PRODUCER_EPOCH, fenced.join());
    assertEquals(Errors.NETWORK_EXCEPTION, repeated.join());
    assertEquals(Errors.INVALID_PRODUCER_EPOCH, late.join());
    respond(sent.remove());
    respond(sent.remove());
    assertEquals(Errors.NONE, last.join());
  }

  @Test
  public void aLostConnectionFailsWhatItCarriedAndTheNextRequestGoesOut() {
    createTopics();
    var lost = ask(elsewhere, "a", begin("a"), Mode.ADD);
    var next = ask(elsewhere, "b", begin("b"), Mode.ADD);
    sent.remove().response().completeExceptionally(new IOException("closed"));
    assertEquals(Errors.NETWORK_EXCEPTION, lost.join());
    respond(sent.remove());
    assertEquals(Errors.NONE, next.join());
  }

  @Test
  public void verificationCanBeSwitchedOffForClientsThatAddPartitionsThemselves() {
    createTopics();
    ProducerIdAndEpoch producer = begin("x");
    verifies = false;
    assertEquals(Errors.NONE, ask(elsewhere, "x", producer, Mode.VERIFY).join());
    assertTrue(sent.isEmpty());
    ask(elsewhere, "x", producer, Mode.ADD);
    assertEquals(1, sent.size());
  }

  @Test
  public void withoutTheTopicThereIsNoCoordinator() {
    assertEquals(
        Errors.COORDINATOR_NOT_AVAILABLE,
        ask(elsewhere, "x", new ProducerIdAndEpoch(1, (short) 0), Mode.ADD).join());
  }

  private ProducerIdAndEpoch begin(String id) {
    return coordinators.init(id);
  }

  private static CompletableFuture<Errors> ask(
      CoordinatorVerifier verifier, String id, ProducerIdAndEpoch producer, Mode mode) {
    return verifier
        .verify(id, producer, List.of(PARTITION), mode)
        .thenApply((Map<TopicPartition, Errors> errors) -> errors.get(PARTITION))
        .toCompletableFuture();
  }

  private void respond(Sent request) {
    request
        .response()
        .complete(
            new AddPartitionsToTxnHandler(partitions)
                .handle(RequestContexts.version(5), request.request())
                .toCompletableFuture()
                .join());
  }
}
