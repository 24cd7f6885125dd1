package milena.streams;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import milena.common.ProducerIdAndEpoch;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import milena.transaction.TransactionDecision;
import milena.transaction.TransactionDecisions;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.End;
import milena.transaction.message.TransactionRequest.Init;
import milena.transaction.message.TransactionRequest.MarkersWritten;
import milena.transaction.message.TransactionRequest.WithProducerId;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Identity;
import milena.transaction.message.TransactionResponse.NeedsProducerId;
import milena.transaction.message.TransactionResponse.Rejected;
import milena.transaction.message.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * A broker in memory with one transactional id and one group. The partitions of the topic "in" have
 * the values "partition:offset"; written records go to other topics. Some markers are late, and
 * requests and responses get lost if a test wants that.
 */
final class FakeBroker implements BrokerLink {
  private static final Uuid IN = new Uuid(1, 1);
  private static final int BATCH = 7;

  private final int inputs;
  private final int perInput;
  private final Random random;
  private final double losses;

  private final List<String> committed = new ArrayList<>();
  private final List<Integer> transactions = new ArrayList<>();
  private final Map<TopicPartition, Long> offsets = new HashMap<>();
  private int aborted;
  private int joinsInTransaction;
  private final List<String> open = new ArrayList<>();
  private final Map<TopicPartition, Long> openOffsets = new HashMap<>();
  private final Map<Integer, Integer> sequences = new HashMap<>();
  private TransactionMetadata transaction;
  private long lastProducerId;
  private long nowMs;
  private Set<TopicPartition> assignment = new TreeSet<>(this::compare);
  private int generation;
  private boolean isRebalancing;
  private boolean hasLeft;

  /**
   * @param inputs number of partitions of "in"
   * @param perInput number of records in each
   */
  FakeBroker(int inputs, int perInput) {
    this(inputs, perInput, new Random(1), 0);
  }

  /**
   * @param losses share of lost requests, and of lost responses
   */
  FakeBroker(int inputs, int perInput, Random random, double losses) {
    this.inputs = inputs;
    this.perInput = perInput;
    this.random = random;
    this.losses = losses;
    for (int i = 0; i < inputs; i++) {
      assignment.add(in(i));
    }
  }

  private int compare(TopicPartition one, TopicPartition other) {
    return one.toString().compareTo(other.toString());
  }

  static TopicPartition in(int partition) {
    return new TopicPartition("in", partition);
  }

  /** The values of all records below the committed offsets. */
  synchronized Set<String> processed() {
    writeMarkers();
    Set<String> values = new TreeSet<>();
    offsets.forEach(
        (partition, end) -> {
          for (int i = 0; i < end; i++) {
            values.add(partition.partition() + ":" + i);
          }
        });
    return values;
  }

  /** Assigns these partitions to the stream, and all others to another member. */
  synchronized void rebalance(TopicPartition... now) {
    assignment = Set.of(now);
    isRebalancing = true;
  }

  /**
   * Removes the stream from its group, as after a long silence, so that others may have joined.
   * Does so only while its transaction has no offsets yet.
   */
  synchronized boolean removeMember() {
    boolean isOpen =
        transaction.state() == TransactionState.ONGOING && openOffsets.isEmpty() && !open.isEmpty();
    generation += isOpen ? 1 : 0;
    return isOpen;
  }

  synchronized boolean isStable() {
    return !isRebalancing;
  }

  synchronized boolean hasLeft() {
    return hasLeft;
  }

  /** The values of committed transactions, in the order of their writing. */
  synchronized List<String> committed() {
    writeMarkers();
    return List.copyOf(committed);
  }

  synchronized int committedRecords() {
    writeMarkers();
    return committed.size();
  }

  /** The number of records in each committed transaction. */
  synchronized List<Integer> transactions() {
    writeMarkers();
    return List.copyOf(transactions);
  }

  synchronized int aborted() {
    writeMarkers();
    return aborted;
  }

  /** How often a member joined a rebalance while its transaction was open. */
  synchronized int joinsInTransaction() {
    return joinsInTransaction;
  }

  synchronized long committedOffset(int partition) {
    writeMarkers();
    return offsets.get(in(partition));
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    return later(() -> handle(request));
  }

  /** Responses arrive on another thread, as those of real brokers do. */
  private <T> CompletionStage<T> later(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          loseSome();
          T response = work.get();
          loseSome();
          return response;
        });
  }

  private synchronized void loseSome() {
    if (random.nextDouble() < losses) {
      throw new DisconnectException("lost");
    }
  }

  private synchronized ApiMessage handle(ApiMessage request) {
    if (random.nextInt(4) == 0) {
      writeMarkers();
    }
    return switch (ApiKeys.forId(request.apiKey())) {
      case FIND_COORDINATOR ->
          new FindCoordinatorResponseData()
              .setCoordinators(List.of(new FindCoordinatorResponseData.Coordinator().setNodeId(1)));
      case METADATA -> metadata((MetadataRequestData) request);
      case INIT_PRODUCER_ID -> identify();
      case END_TXN -> end((EndTxnRequestData) request);
      case TXN_OFFSET_COMMIT -> add((TxnOffsetCommitRequestData) request);
      case OFFSET_FETCH -> fetch((OffsetFetchRequestData) request);
      case JOIN_GROUP -> join((JoinGroupRequestData) request);
      case SYNC_GROUP ->
          new SyncGroupResponseData()
              .setAssignment(
                  Utils.toArray(
                      ConsumerProtocol.serializeAssignment(
                          new Assignment(List.copyOf(assignment)))));
      case HEARTBEAT ->
          new HeartbeatResponseData()
              .setErrorCode(beat(((HeartbeatRequestData) request).generationId()).code());
      case LEAVE_GROUP -> {
        hasLeft = true;
        yield new LeaveGroupResponseData();
      }
      default -> throw new IllegalArgumentException("Unexpected request: " + request);
    };
  }

  private Errors beat(int ofGeneration) {
    return ofGeneration != generation
        ? Errors.UNKNOWN_MEMBER_ID
        : isRebalancing ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE;
  }

  private MetadataResponseData metadata(MetadataRequestData request) {
    MetadataResponseData response = new MetadataResponseData();
    request.topics().forEach(each -> response.topics().add(describe(each.name())));
    return response;
  }

  private MetadataResponseData.MetadataResponseTopic describe(String name) {
    var topic =
        new MetadataResponseData.MetadataResponseTopic()
            .setName(name)
            .setTopicId(name.equals("in") ? IN : new Uuid(2, name.hashCode()));
    for (int i = 0; i < inputs; i++) {
      topic
          .partitions()
          .add(
              new MetadataResponseData.MetadataResponsePartition()
                  .setPartitionIndex(i)
                  .setLeaderId(1));
    }
    return topic;
  }

  /** Asks the coordinator's own logic. */
  private TransactionResponse decide(TransactionRequest request) {
    TransactionDecision decision = TransactionDecisions.decide(transaction, request, ++nowMs);
    if (decision.response() instanceof NeedsProducerId) {
      return decide(new WithProducerId(request, ++lastProducerId));
    }
    transaction = decision.state();
    return decision.response();
  }

  private static Errors error(TransactionResponse response) {
    return response instanceof Rejected rejected ? rejected.error() : Errors.NONE;
  }

  private InitProducerIdResponseData identify() {
    TransactionResponse response = decide(new Init(ProducerIdAndEpoch.NONE, 60_000));
    if (response instanceof Identity identity) {
      sequences.clear();
      return new InitProducerIdResponseData()
          .setProducerId(identity.producer().producerId())
          .setProducerEpoch(identity.producer().producerEpoch());
    }
    return new InitProducerIdResponseData().setErrorCode(error(response).code());
  }

  private EndTxnResponseData end(EndTxnRequestData request) {
    TransactionResponse response =
        decide(
            new End(
                new ProducerIdAndEpoch(request.producerId(), request.producerEpoch()),
                request.committed(),
                (short) 2));
    if (response instanceof Identity identity) {
      sequences.clear();
      return new EndTxnResponseData()
          .setProducerId(identity.producer().producerId())
          .setProducerEpoch(identity.producer().producerEpoch());
    }
    return new EndTxnResponseData().setErrorCode(error(response).code());
  }

  /** Adds a partition to the transaction, as a broker does for a producer. */
  private Errors addPartition(long producerId, short epoch, TopicPartition partition) {
    return error(
        decide(
            new AddPartitions(
                new ProducerIdAndEpoch(producerId, epoch), Set.of(partition), (short) 2)));
  }

  private void writeMarkers() {
    if (transaction == null || !transaction.state().isPrepared()) {
      return;
    }
    if (transaction.state() == TransactionState.PREPARE_COMMIT) {
      transactions.add(open.size());
      committed.addAll(open);
      offsets.putAll(openOffsets);
    } else {
      aborted++;
    }
    open.clear();
    openOffsets.clear();
    decide(new MarkersWritten(transaction.updatedMs(), transaction.partitions()));
  }

  private TxnOffsetCommitResponseData add(TxnOffsetCommitRequestData request) {
    Errors error =
        request.generationIdOrMemberEpoch() != generation
            ? Errors.ILLEGAL_GENERATION
            : addPartition(
                request.producerId(),
                request.producerEpoch(),
                new TopicPartition("__consumer_offsets", 0));
    TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
    for (var topic : request.topics()) {
      var reply =
          new TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic().setName(topic.name());
      for (var each : topic.partitions()) {
        if (error == Errors.NONE) {
          openOffsets.put(
              new TopicPartition(topic.name(), each.partitionIndex()), each.committedOffset());
        }
        reply
            .partitions()
            .add(
                new TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition()
                    .setPartitionIndex(each.partitionIndex())
                    .setErrorCode(error.code()));
      }
      response.topics().add(reply);
    }
    return response;
  }

  private OffsetFetchResponseData fetch(OffsetFetchRequestData request) {
    var group = new OffsetFetchResponseData.OffsetFetchResponseGroup().setGroupId("group");
    for (var topic : request.groups().get(0).topics()) {
      var response = new OffsetFetchResponseData.OffsetFetchResponseTopics().setName(topic.name());
      for (int partition : topic.partitionIndexes()) {
        response
            .partitions()
            .add(
                new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                    .setPartitionIndex(partition)
                    .setErrorCode(
                        (openOffsets.isEmpty() ? Errors.NONE : Errors.UNSTABLE_OFFSET_COMMIT)
                            .code())
                    .setCommittedOffset(
                        offsets.getOrDefault(new TopicPartition(topic.name(), partition), 0L)));
      }
      group.topics().add(response);
    }
    return new OffsetFetchResponseData().setGroups(List.of(group));
  }

  private JoinGroupResponseData join(JoinGroupRequestData request) {
    if (transaction != null && transaction.state() == TransactionState.ONGOING) {
      joinsInTransaction++;
    }
    isRebalancing = false;
    return new JoinGroupResponseData()
        .setMemberId("me")
        .setLeader("other")
        .setGenerationId(++generation)
        .setProtocolName(request.protocols().iterator().next().name());
  }

  @Override
  public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    int partition = request.partition().partition();
    int from = (int) request.offset();
    if (from >= perInput) {
      return new CompletableFuture<ReadResponse>()
          .completeOnTimeout(ReadResponse.empty(Errors.NONE, perInput), 20, TimeUnit.MILLISECONDS);
    }
    BatchBuilder batch = new BatchBuilder(Compression.NONE).baseOffset(from);
    for (int i = from; i < Math.min(perInput, from + BATCH); i++) {
      batch.append(1, null, (partition + ":" + i).getBytes(StandardCharsets.UTF_8));
    }
    ByteBuffer records = batch.build();
    return CompletableFuture.supplyAsync(
        () -> new ReadResponse(Errors.NONE, perInput, List.of(), records));
  }

  @Override
  public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    return later(() -> append(request));
  }

  private synchronized WriteResponse append(WriteRequest request) {
    RecordBatches batches = new RecordBatches().wrap(request.batch().duplicate());
    batches.next();
    RecordBatch batch = batches.batch();
    if (!batch.isTransactional() || !"tx".equals(request.transactionalId())) {
      return WriteResponse.rejected(Errors.INVALID_TXN_STATE);
    }
    int partition = request.partition().partition();
    Errors error =
        addPartition(
            batch.producerId(), batch.producerEpoch(), new TopicPartition("out", partition));
    int expected = sequences.getOrDefault(partition, 0);
    if (error != Errors.NONE) {
      return WriteResponse.rejected(
          error == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : error);
    } else if (batch.baseSequence() != expected) {
      return WriteResponse.rejected(
          batch.baseSequence() < expected ? Errors.NONE : Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }
    sequences.put(partition, expected + batch.recordCount());
    RecordCursor records = new RecordCursor();
    records.start(batch);
    while (records.next()) {
      open.add(StandardCharsets.UTF_8.decode(records.value()).toString());
    }
    return new WriteResponse(Errors.NONE, null, 0, -1);
  }
}
