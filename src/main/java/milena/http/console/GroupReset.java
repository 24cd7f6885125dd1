package milena.http.console;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.lag.ClusterOffsets;
import milena.lag.OffsetResetPlan;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Resets a group's offsets in two steps: it previews them, then commits exactly the preview.
 *
 * @param executed whether they are committed
 */
record GroupReset(boolean executed, List<Move> moves) {
  private static final short VERSION = 8;

  /**
   * @param from null if the group had no committed offset
   */
  record Move(String topic, int partition, Long from, long to) {
    Move(OffsetResetPlan.Move move) {
      this(move.partition().topic(), move.partition().partition(), move.from(), move.to());
    }
  }

  /**
   * Computes the new offsets.
   *
   * @param body {@code to}: earliest, latest, or time with a {@code time} in ms; {@code topic} for
   *     one of the group's topics or a new one, all of them without it
   */
  static GroupReset plan(ClusterAccess cluster, String group, JsonNode body) {
    if (!cluster.may(AclOperation.DESCRIBE, ResourceType.GROUP, group)) {
      throw HttpFailure.of(Errors.GROUP_AUTHORIZATION_FAILED, null);
    }
    int coordinator = GroupPage.coordinator(cluster.image(), group);
    ClusterOffsets offsets = BrokerQueries.offsets(cluster);
    Map<String, Map<TopicPartition, Long>> committed =
        BrokerQueries.one(offsets.committed(coordinator, List.of(group)));
    Map<TopicPartition, Long> positions = committed.getOrDefault(group, Map.of());
    String only = body.path("topic").asText("");
    Collection<TopicPartition> partitions =
        only.isEmpty() ? positions.keySet() : TopicList.partitions(TopicList.find(cluster, only));
    Map<TopicPartition, Long> starts = BrokerQueries.one(offsets.starts(partitions));
    Map<TopicPartition, Long> ends = BrokerQueries.one(offsets.ends(partitions));
    Map<TopicPartition, Long> wanted =
        switch (body.path("to").asText()) {
          case "earliest" -> starts;
          case "latest" -> ends;
          case "time" -> BrokerQueries.one(offsets.since(time(body), ends));
          default -> throw HttpFailure.invalid("Choose the target: earliest, latest or time.");
        };
    Map<TopicPartition, OffsetResetPlan.Range> ranges = new HashMap<>();
    for (TopicPartition each : partitions) {
      if (!starts.containsKey(each) || !ends.containsKey(each)) {
        throw new HttpFailure(
            503, "The leader of " + each + " doesn't respond. Nothing was changed.");
      }
      ranges.put(each, new OffsetResetPlan.Range(starts.get(each), ends.get(each)));
    }
    List<OffsetResetPlan.Move> moves = OffsetResetPlan.plan(positions, ranges, wanted, 0).moves();
    return new GroupReset(false, moves.stream().map(Move::new).toList());
  }

  private static long time(JsonNode body) {
    if (!body.path("time").isIntegralNumber()) {
      throw HttpFailure.invalid("Choose a time.");
    }
    return body.path("time").asLong();
  }

  /**
   * Commits the moves of a plan.
   *
   * @param body the {@code moves}
   */
  static GroupReset execute(ClusterAccess cluster, String group, JsonNode body) {
    List<Move> moves = new ArrayList<>();
    Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
    for (JsonNode each : body.path("moves")) {
      Move move =
          new Move(
              each.path("topic").asText(),
              each.path("partition").asInt(),
              null,
              each.path("to").asLong());
      moves.add(move);
      topics
          .computeIfAbsent(move.topic(), name -> new OffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(move.partition())
                  .setCommittedOffset(move.to()));
    }
    OffsetCommitResponseData response =
        BrokerQueries.one(
            cluster.call(
                GroupPage.coordinator(cluster.image(), group),
                new OffsetCommitRequestData()
                    .setGroupId(group)
                    .setGenerationIdOrMemberEpoch(-1)
                    .setMemberId("")
                    .setTopics(List.copyOf(topics.values())),
                VERSION));
    response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .forEach(partition -> check(partition.errorCode()));
    return new GroupReset(true, moves);
  }

  private static void check(short error) {
    if (error == Errors.UNKNOWN_MEMBER_ID.code()) {
      throw new HttpFailure(
          409, "The group has members. Stop them first: they would overwrite the new offsets.");
    }
    HttpFailure.check(error, null);
  }
}
