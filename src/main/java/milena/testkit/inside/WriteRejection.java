package milena.testkit.inside;

import java.util.Set;
import milena.broker.partition.PartitionHandle;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.kafka.api.RequestContext;
import milena.kafka.api.data.LeaderHint;
import milena.metadata.TopicImage;
import milena.node.actors.BrokerParts;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Builds the error response for one partition's write, as Apache Kafka would.
 *
 * @param requested names the topic as the request does
 */
record WriteRejection(TopicProduceData requested, TopicImage topic, int partition, Errors error) {
  private static final int LEADER_HINTS_SINCE_VERSION = 10;
  private static final int ABORTABLE_SINCE_VERSION = 11;
  private static final int CONCURRENT_SINCE_VERSION = 12;
  private static final int TOPIC_IDS_SINCE_VERSION = 13;

  /** Kafka returns the log start offset with these errors, and -1 with others. */
  private static final Set<Errors> WITH_LOG_START =
      Set.of(
          Errors.NOT_ENOUGH_REPLICAS,
          Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          Errors.REQUEST_TIMED_OUT,
          Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
          Errors.UNKNOWN_PRODUCER_ID,
          Errors.INVALID_PRODUCER_EPOCH,
          Errors.INVALID_TXN_STATE,
          Errors.INVALID_RECORD,
          Errors.INVALID_TIMESTAMP,
          Errors.UNKNOWN_SERVER_ERROR);

  void addTo(ProduceResponseData response, RequestContext context, BrokerParts broker) {
    Errors told = inVersion(context.apiVersion());
    PartitionProduceResponse reply =
        new PartitionProduceResponse()
            .setIndex(partition)
            .setErrorCode(told.code())
            .setBaseOffset(-1);
    if (WITH_LOG_START.contains(error) && topic.partition(partition) != null) {
      PartitionHandle replica = broker.registry().find(new TopicIdPartition(topic.id(), partition));
      reply.setLogStartOffset(replica == null ? -1 : replica.view().log().logStartOffset());
    }
    if (told == Errors.NOT_LEADER_OR_FOLLOWER
        && context.apiVersion() >= LEADER_HINTS_SINCE_VERSION) {
      LeaderHint.of(broker.core().images().current(), topic, partition, context.listenerName())
          .addTo(response, reply);
    }
    TopicProduceResponse ofTopic = response.responses().find(requested.name(), requested.topicId());
    if (ofTopic == null) {
      ofTopic =
          new TopicProduceResponse().setName(requested.name()).setTopicId(requested.topicId());
      Keyed.add(response.responses(), ofTopic);
    }
    ofTopic.partitionResponses().add(reply);
  }

  /** Older clients get the error that Kafka gives them for the same cause. */
  private Errors inVersion(short version) {
    return switch (error) {
      case TRANSACTION_ABORTABLE ->
          version < ABORTABLE_SINCE_VERSION ? Errors.INVALID_TXN_STATE : error;
      case CONCURRENT_TRANSACTIONS ->
          version < CONCURRENT_SINCE_VERSION ? Errors.NOT_ENOUGH_REPLICAS : error;
      case UNKNOWN_TOPIC_ID ->
          version < TOPIC_IDS_SINCE_VERSION ? Errors.UNKNOWN_TOPIC_OR_PARTITION : error;
      default -> error;
    };
  }
}
