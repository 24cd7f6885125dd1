package milena.kafka.api.data;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import milena.broker.partition.FilePartition;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.kafka.api.RequestBody;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import milena.kafka.transaction.TransactionVerifier.Mode;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.VerificationGuard;
import milena.testing.CombinedNode;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Produce with batches of a transaction. The test is the transaction's coordinator. */
public class TransactionalProduceTest extends JUnitSuite {
  private static final long PRODUCER = 7;

  private record Request(
      String id, Mode mode, CompletableFuture<Map<TopicPartition, Errors>> response) {}

  private final ArrayDeque<Request> requested = new ArrayDeque<>();
  private final ArrayDeque<Errors> prepared = new ArrayDeque<>();
  private final LocalTopics topics = new LocalTopics();
  private final ProduceHandler handler = handler(60_000);

  private ProduceHandler handler(int retryMaxMs) {
    return new ProduceHandler(
        topics.partitions(),
        LocalTopics.BROKER,
        (id, producer, partitions, mode) -> {
          assertEquals(PRODUCER, producer.producerId());
          Request request = new Request(id, mode, new CompletableFuture<>());
          if (prepared.isEmpty()) {
            requested.add(request);
          } else {
            respond(request, prepared.remove());
          }
          return request.response();
        },
        CombinedNode.config(
                "add.partitions.to.txn.retry.backoff.ms=1",
                "add.partitions.to.txn.retry.backoff.max.ms=" + retryMaxMs)
            .transactions(),
        ProduceCheck.NONE);
  }

  private final VerificationGuard guard = new VerificationGuard();
  private final AtomicInteger heldBack = new AtomicInteger();
  private FilePartition partition;

  @Before
  public void host() {
    topics.topic("t", 2);
    partition = topics.host("t", 0).leads(true, 3).guardedBy(guard);
  }

  @After
  public void close() {
    topics.close();
  }

  @Test
  public void theFirstBatchWaitsForTheCoordinator() throws Exception {
    for (int version : new int[] {11, 12}) {
      var response = produce(version, "x", batch(PRODUCER));
      assertFalse(partition.inbox.hasMessages());
      assertEquals("the next request must not overtake it", 1, heldBack.getAndSet(0));
      assertEquals("x", requested.peek().id());
      assertEquals(version < 12 ? Mode.VERIFY : Mode.ADD, requested.peek().mode());
      respond(requested.remove(), Errors.NONE);
      Append append = (Append) partition.inbox.receiveMessage();
      assertSame(guard, ((AppendOrigin.Client) append.origin()).guard());
      append.listener().completed(new AppendResult(Errors.NONE, null, 5, -1, 0, List.of()));
      assertEquals(5, part(response).baseOffset());
    }
  }

  @Test
  public void nobodyIsAskedWhileTheTransactionIsOpenInTheLog() {
    partition.guardedBy(null);
    produce(12, "x", batch(PRODUCER));
    assertTrue(requested.isEmpty());
    assertTrue(partition.inbox.hasMessages());
    assertEquals("later batches may follow at once", 0, heldBack.get());
  }

  @Test
  public void producersHearTheCoordinatorsErrorsInTheirWords() throws Exception {
    for (Errors busy :
        List.of(
            Errors.NETWORK_EXCEPTION,
            Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.COORDINATOR_LOAD_IN_PROGRESS)) {
      assertEquals(Errors.NOT_ENOUGH_REPLICAS, rejection(12, busy));
    }
    assertEquals(Errors.NOT_ENOUGH_REPLICAS, rejection(11, Errors.CONCURRENT_TRANSACTIONS));
    assertEquals(Errors.INVALID_TXN_STATE, rejection(10, Errors.TRANSACTION_ABORTABLE));
    assertEquals(Errors.TRANSACTION_ABORTABLE, rejection(11, Errors.TRANSACTION_ABORTABLE));
    assertEquals(Errors.INVALID_PRODUCER_EPOCH, rejection(12, Errors.INVALID_PRODUCER_EPOCH));
    assertFalse("nothing was written", partition.inbox.hasMessages());
  }

  @Test
  public void aCoordinatorThatEndsTheLastTransactionIsAskedAgain() throws Exception {
    prepared.addAll(List.of(Errors.CONCURRENT_TRANSACTIONS, Errors.CONCURRENT_TRANSACTIONS));
    prepared.add(Errors.PRODUCER_FENCED);
    assertEquals(Errors.PRODUCER_FENCED, errorOf(produce(12, "x", batch(PRODUCER))));
    ProduceHandler impatient = handler(0);
    var response = produce(impatient, 12, "x", batch(PRODUCER));
    respond(requested.remove(), Errors.CONCURRENT_TRANSACTIONS);
    assertEquals(Errors.CONCURRENT_TRANSACTIONS, errorOf(response));
  }

  @Test
  public void theWholeRequestIsOneTransaction() throws Exception {
    assertEquals(
        Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, errorOf(produce(12, null, batch(PRODUCER))));
    assertEquals(
        Errors.INVALID_PRODUCER_ID_MAPPING,
        errorOf(produce(12, "x", batch(PRODUCER), batch(PRODUCER + 1))));
    assertTrue(requested.isEmpty());
  }

  @Test
  public void aFollowerSendsProducersToTheLeaderWithoutAskingAnyone() throws Exception {
    partition.leads(false, 4);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, errorOf(produce(12, "x", batch(PRODUCER))));
    assertTrue(requested.isEmpty());
  }

  private Errors rejection(int version, Errors ofCoordinator) throws Exception {
    var response = produce(version, "x", batch(PRODUCER));
    respond(requested.remove(), ofCoordinator);
    return errorOf(response);
  }

  private static void respond(Request request, Errors error) {
    request.response().complete(Map.of(new TopicPartition("t", 0), error));
  }

  private static ByteBuffer batch(long producerId) {
    return new BatchBuilder(Compression.NONE)
        .producer(producerId, (short) 0, 0)
        .transactional(true)
        .append(1, null, new byte[] {1})
        .build();
  }

  /** Produces the batches to the first partitions. */
  private CompletableFuture<ProduceResponseData> produce(
      int version, String transactionalId, ByteBuffer... batches) {
    return produce(handler, version, transactionalId, batches);
  }

  private CompletableFuture<ProduceResponseData> produce(
      ProduceHandler handler, int version, String transactionalId, ByteBuffer... batches) {
    TopicProduceData topic = new TopicProduceData().setName("t");
    for (ByteBuffer batch : Arrays.asList(batches)) {
      topic
          .partitionData()
          .add(
              new PartitionProduceData()
                  .setIndex(topic.partitionData().size())
                  .setRecords(MemoryRecords.readableRecords(batch)));
    }
    ProduceRequestData request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(10_000)
            .setTransactionalId(transactionalId);
    request.topicData().add(topic);
    RequestContext plain = RequestContexts.version(version);
    RequestContext context =
        new RequestContext(
            plain.connection(),
            ApiKeys.PRODUCE,
            (short) version,
            1,
            "client",
            System.nanoTime(),
            new Body());
    return handler.handle(context, request).toCompletableFuture();
  }

  private final class Body implements RequestBody {
    @Override
    public void retain() {}

    @Override
    public void release() {}

    @Override
    public void respondToFirst() {
      heldBack.incrementAndGet();
    }
  }

  private static ProduceResponseData.PartitionProduceResponse part(
      CompletableFuture<ProduceResponseData> response) throws Exception {
    return response
        .get(30, TimeUnit.SECONDS)
        .responses()
        .iterator()
        .next()
        .partitionResponses()
        .get(0);
  }

  private static Errors errorOf(CompletableFuture<ProduceResponseData> response) throws Exception {
    return Errors.forCode(part(response).errorCode());
  }
}
