package milena.streams.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;

/** Looks up the offsets for timestamps at the partitions' leader. */
final class TimestampLookup {
  private static final short VERSION = 7;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private TimestampLookup() {}

  /**
   * @param timestamps in ms, or Kafka's special values
   * @param committedOnly whether the log's end is the last stable offset
   */
  static CompletionStage<Map<TopicPartition, ListOffsetsPartitionResponse>> ask(
      BrokerLink link, int leader, Map<TopicPartition, Long> timestamps, boolean committedOnly) {
    Map<String, ListOffsetsTopic> topics = new HashMap<>();
    timestamps.forEach(
        (partition, timestamp) ->
            topics
                .computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                .partitions()
                .add(
                    new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(timestamp)));
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(-1)
            .setIsolationLevel((byte) (committedOnly ? 1 : 0))
            .setTopics(new ArrayList<>(topics.values()));
    return link.call(leader, request, VERSION, TIMEOUT)
        .thenApply(response -> byPartition((ListOffsetsResponseData) response));
  }

  private static Map<TopicPartition, ListOffsetsPartitionResponse> byPartition(
      ListOffsetsResponseData response) {
    Map<TopicPartition, ListOffsetsPartitionResponse> all = new HashMap<>();
    for (var topic : response.topics()) {
      topic
          .partitions()
          .forEach(each -> all.put(new TopicPartition(topic.name(), each.partitionIndex()), each));
    }
    return all;
  }
}
