package milena.it.protocol;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.BrokerRule;
import milena.testing.WireClient;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The part of {@link WireExamples} that is about transactions. */
final class WireTransactionExamples {
  private static final int LAST_OF_CLIENTS = 3;

  private final String topic;
  private final Uuid topicId;
  private final Map<ApiKeys, WireExamples.Example> examples = new EnumMap<>(ApiKeys.class);

  /** A producer that may begin a transaction. */
  private record Producer(String transactionalId, long id, short epoch) {}

  WireTransactionExamples(BrokerRule kafka) throws Exception {
    topic = kafka.topic("wire-transactions", 1);
    topicId =
        kafka.admin().describeTopics(List.of(topic)).allTopicNames().get().get(topic).topicId();
    examples.put(
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        (client, version) -> addPartition(client, producer(client), version));
    examples.put(
        ApiKeys.ADD_OFFSETS_TO_TXN,
        (client, version) -> addOffsets(client, producer(client), version));
    examples.put(
        ApiKeys.END_TXN,
        (client, version) -> {
          Producer producer = producer(client);
          addPartition(client, producer, LAST_OF_CLIENTS);
          var request =
              new EndTxnRequestData()
                  .setTransactionalId(producer.transactionalId())
                  .setProducerId(producer.id())
                  .setProducerEpoch(producer.epoch())
                  .setCommitted(true);
          var response = client.call(EndTxnResponseData.class, request, version);
          assertEquals(version < 5 ? -1 : producer.epoch() + 1, response.producerEpoch());
          return response;
        });
    examples.put(
        ApiKeys.WRITE_TXN_MARKERS,
        (client, version) -> {
          Producer producer = producer(client);
          var marker =
              new WriteTxnMarkersRequestData.WritableTxnMarker()
                  .setProducerId(producer.id())
                  .setProducerEpoch(producer.epoch())
                  .setTopics(
                      List.of(
                          new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                              .setName(topic)
                              .setPartitionIndexes(List.of(0))));
          var request = new WriteTxnMarkersRequestData().setMarkers(List.of(marker));
          var response = client.call(WriteTxnMarkersResponseData.class, request, version);
          assertEquals(producer.id(), response.markers().get(0).producerId());
          assertEquals(1, response.markers().get(0).topics().get(0).partitions().size());
          return response;
        });
    examples.put(ApiKeys.TXN_OFFSET_COMMIT, this::commitOffset);
    examples.put(
        ApiKeys.DESCRIBE_TRANSACTIONS,
        (client, version) -> {
          Producer producer = producer(client);
          var request =
              new DescribeTransactionsRequestData()
                  .setTransactionalIds(List.of(producer.transactionalId()));
          var response = client.call(DescribeTransactionsResponseData.class, request, version);
          assertEquals("Empty", response.transactionStates().get(0).transactionState());
          return response;
        });
    examples.put(
        ApiKeys.LIST_TRANSACTIONS,
        (client, version) -> {
          Producer producer = producer(client);
          var request =
              new ListTransactionsRequestData().setProducerIdFilters(List.of(producer.id()));
          var response = client.call(ListTransactionsResponseData.class, request, version);
          assertEquals(
              producer.transactionalId(), response.transactionStates().get(0).transactionalId());
          return response;
        });
  }

  Map<ApiKeys, WireExamples.Example> all() {
    return examples;
  }

  /** Waits for the coordinator of a new transactional id, as clients do. */
  private static Producer producer(WireClient client) throws IOException {
    String id = BrokerRule.fresh("wire");
    var find = new FindCoordinatorRequestData().setKeyType((byte) 1).setKey(id);
    var init =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
    InitProducerIdResponseData made;
    do {
      client.call(FindCoordinatorResponseData.class, find, 3);
      made = client.call(InitProducerIdResponseData.class, init, 5);
    } while (made.errorCode() == Errors.NOT_COORDINATOR.code()
        || made.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    assertEquals(0, made.errorCode());
    return new Producer(id, made.producerId(), made.producerEpoch());
  }

  private AddPartitionsToTxnResponseData addPartition(
      WireClient client, Producer producer, int version) throws IOException {
    AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(0)));
    var request = new AddPartitionsToTxnRequestData();
    if (version <= LAST_OF_CLIENTS) {
      request
          .setV3AndBelowTransactionalId(producer.transactionalId())
          .setV3AndBelowProducerId(producer.id())
          .setV3AndBelowProducerEpoch(producer.epoch())
          .setV3AndBelowTopics(topics);
    } else {
      request
          .transactions()
          .add(
              new AddPartitionsToTxnTransaction()
                  .setTransactionalId(producer.transactionalId())
                  .setProducerId(producer.id())
                  .setProducerEpoch(producer.epoch())
                  .setTopics(topics));
    }
    var response = client.call(AddPartitionsToTxnResponseData.class, request, version);
    var results =
        version <= LAST_OF_CLIENTS
            ? response.resultsByTopicV3AndBelow()
            : response.resultsByTransaction().find(producer.transactionalId()).topicResults();
    assertEquals(1, results.find(topic).resultsByPartition().size());
    return response;
  }

  private static AddOffsetsToTxnResponseData addOffsets(
      WireClient client, Producer producer, int version) throws IOException {
    var request =
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(producer.transactionalId())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setGroupId(producer.transactionalId());
    return client.call(AddOffsetsToTxnResponseData.class, request, version);
  }

  private TxnOffsetCommitResponseData commitOffset(WireClient client, int version)
      throws IOException {
    Producer producer = producer(client);
    if (version < 5) {
      addOffsets(client, producer, LAST_OF_CLIENTS);
    }
    var partition =
        new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
            .setPartitionIndex(0)
            .setCommittedOffset(7);
    var request =
        new TxnOffsetCommitRequestData()
            .setTransactionalId(producer.transactionalId())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setGroupId(producer.transactionalId())
            .setTopics(
                List.of(
                    new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(topic)
                        .setTopicId(topicId)
                        .setPartitions(List.of(partition))));
    return client.call(TxnOffsetCommitResponseData.class, request, version);
  }
}
