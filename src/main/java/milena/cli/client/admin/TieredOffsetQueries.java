package milena.cli.client.admin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import milena.broker.reading.RemoteGaps;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.Topics;
import milena.lag.TieredOffsets;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Queries the leaders of a tiered topic for its local and remote offset ranges. */
final class TieredOffsetQueries {
  /** A description must not wait long for a leader that is in trouble. */
  static final int TIMEOUT_MS = 3_000;

  private TieredOffsetQueries() {}

  /** Returns the results by partition, omitting partitions whose leader doesn't respond. */
  static Map<Integer, TieredOffsets> of(Admin admin, TopicDescription topic) {
    List<TopicPartition> led =
        topic.partitions().stream()
            .filter(Topics::hasLeader)
            .map(each -> new TopicPartition(topic.name(), each.partition()))
            .toList();
    ListOffsetsResult starts = ask(admin, led, OffsetSpec.earliest());
    ListOffsetsResult localStarts = ask(admin, led, OffsetSpec.earliestLocal());
    ListOffsetsResult stored = ask(admin, led, OffsetSpec.latestTiered());
    ListOffsetsResult ends = ask(admin, led, OffsetSpec.latest());
    Map<Integer, TieredOffsets> parts = new HashMap<>();
    for (TopicPartition each : led) {
      Long start = offset(starts, each);
      Long localStart = offset(localStarts, each);
      Long lastStored = offset(stored, each);
      Long end = offset(ends, each);
      if (start != null && localStart != null && lastStored != null && end != null) {
        parts.put(each.partition(), new TieredOffsets(start, localStart, lastStored, end));
      }
    }
    return parts;
  }

  /** Returns the results by partition, omitting partitions whose leader doesn't respond. */
  static Map<Integer, RemoteGaps> gaps(Properties settings, TopicDescription topic) {
    Map<Node, ListOffsetsTopic> byLeader = new HashMap<>();
    for (TopicPartitionInfo each : topic.partitions()) {
      if (Topics.hasLeader(each)) {
        byLeader
            .computeIfAbsent(each.leader(), any -> new ListOffsetsTopic().setName(topic.name()))
            .partitions()
            .add(
                new ListOffsetsPartition()
                    .setPartitionIndex(each.partition())
                    .setTimestamp(ListOffsetsRequest.LATEST_TIERED_TIMESTAMP));
      }
    }
    Map<Integer, RemoteGaps> gaps = new HashMap<>();
    try (DirectBrokerClient brokers = new DirectBrokerClient(settings)) {
      byLeader.forEach((leader, led) -> addGaps(brokers, leader, led, gaps));
    }
    return gaps;
  }

  /** Kafka's admin client drops tagged fields. */
  private static void addGaps(
      DirectBrokerClient brokers,
      Node leader,
      ListOffsetsTopic led,
      Map<Integer, RemoteGaps> into) {
    ListOffsetsRequest.Builder request =
        ListOffsetsRequest.Builder.forConsumer(
                false, IsolationLevel.READ_UNCOMMITTED, false, false, true, false)
            .setTargetTimes(List.of(led));
    try {
      var response = (ListOffsetsResponseData) brokers.ask(leader, request, TIMEOUT_MS).data();
      response.topics().stream()
          .flatMap(topic -> topic.partitions().stream())
          .forEach(each -> into.put(each.partitionIndex(), RemoteGaps.in(each)));
    } catch (KafkaException unreachable) {
      // The table shows no numbers for this leader's partitions.
    }
  }

  static ListOffsetsResult ask(Admin admin, List<TopicPartition> led, OffsetSpec which) {
    return admin.listOffsets(
        led.stream().collect(Collectors.toMap(each -> each, each -> which)),
        new ListOffsetsOptions().timeoutMs(TIMEOUT_MS));
  }

  /** Null after an error. */
  static Long offset(ListOffsetsResult result, TopicPartition partition) {
    return result
        .partitionResult(partition)
        .toCompletionStage()
        .handle((found, failure) -> failure == null ? Long.valueOf(found.offset()) : null)
        .toCompletableFuture()
        .join();
  }
}
