package milena.http.console;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import milena.lag.ClusterOffsets;
import milena.lag.GroupDescription;
import milena.lag.GroupListing;
import milena.lag.OffsetResetPlan;
import milena.lag.OffsetResetPlan.Range;
import milena.metadata.TopicImage;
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
 * @param warnings see {@link OffsetResetPlan}
 */
record GroupReset(boolean executed, List<Move> moves, List<String> warnings) {
  private static final short VERSION = 8;

  /**
   * @param from null if the group had no committed offset
   */
  record Move(String topic, int partition, Long from, long to) {
    Move(OffsetResetPlan.Move move) {
      this(move.partition().topic(), move.partition().partition(), move.from(), move.to());
    }
  }

  private static GroupReset of(boolean executed, OffsetResetPlan plan) {
    return new GroupReset(
        executed,
        plan.moves().stream().map(Move::new).toList(),
        executed ? plan.warnings() : plan.previewWarnings());
  }

  /**
   * Computes the new offsets.
   *
   * @param body {@code to}: earliest, latest, or time with a {@code time} in ms; {@code topic} for
   *     one of the group's topics or a new one, all of them without it
   */
  static GroupReset plan(ClusterAccess cluster, String name, JsonNode body) {
    GroupDescription group = describe(cluster, name);
    Map<TopicPartition, Long> committed = committed(cluster, group);
    String only = body.path("topic").asText("");
    Collection<TopicPartition> partitions =
        only.isEmpty() ? committed.keySet() : TopicList.partitions(TopicList.find(cluster, only));
    ClusterOffsets offsets = BrokerQueries.offsets(cluster);
    Map<TopicPartition, Range> ranges = ranges(offsets, partitions);
    OffsetResetPlan.Target target =
        switch (body.path("to").asText()) {
          case "earliest" -> OffsetResetPlan.At.each(ranges, Range::start);
          case "latest" -> OffsetResetPlan.At.each(ranges, Range::end);
          case "time" ->
              new OffsetResetPlan.Since(ofAll(partitions, offsets.at(time(body), partitions)));
          default -> throw HttpFailure.invalid("Choose the target: earliest, latest or time.");
        };
    return of(false, OffsetResetPlan.plan(group, committed, ranges, target));
  }

  /** In a request, a negative time would stand for the start or the end. */
  private static long time(JsonNode body) {
    long timeMs = ConsoleApi.wholeNumber(body.path("time")).orElse(-1);
    if (timeMs < 0) {
      throw HttpFailure.invalid("Choose a time.");
    }
    return timeMs;
  }

  /**
   * Commits the moves of a plan. They are checked again, since the group and the logs may have
   * changed.
   *
   * @param body the {@code moves}
   */
  static GroupReset execute(ClusterAccess cluster, String name, JsonNode body) {
    GroupDescription group = describe(cluster, name);
    Map<TopicPartition, Long> wanted = new HashMap<>();
    for (JsonNode each : body.path("moves")) {
      long to = ConsoleApi.wholeNumber(each.path("to")).orElseThrow(GroupReset::incomplete);
      wanted.put(partition(cluster, each), to);
    }
    OffsetResetPlan plan =
        OffsetResetPlan.plan(
            group,
            committed(cluster, group),
            limits(BrokerQueries.offsets(cluster), wanted),
            new OffsetResetPlan.At(wanted));
    if (plan.obstacle().isPresent()) {
      throw new HttpFailure(409, plan.obstacle().get());
    }
    commit(cluster, group.listing(), plan);
    return of(true, plan);
  }

  private static TopicPartition partition(ClusterAccess cluster, JsonNode move) {
    TopicImage topic = TopicList.find(cluster, move.path("topic").asText());
    int count = topic.partitions().size();
    long index =
        count == 1 && !move.hasNonNull("partition")
            ? 0
            : ConsoleApi.wholeNumber(move.path("partition")).orElseThrow(GroupReset::incomplete);
    if (index < 0 || index >= count) {
      throw HttpFailure.notFound("The partition " + topic.name() + "-" + index);
    }
    return new TopicPartition(topic.name(), (int) index);
  }

  private static HttpFailure incomplete() {
    return HttpFailure.invalid("Each move needs a topic, a partition, and the offset in 'to'.");
  }

  /**
   * A commit needs no leader, so an offset stays as it is if the ends of its log are unknown. So
   * does a negative one, which clears the group's offset.
   */
  private static Map<TopicPartition, Range> limits(
      ClusterOffsets offsets, Map<TopicPartition, Long> wanted) {
    Map<TopicPartition, Long> starts = BrokerQueries.one(offsets.starts(wanted.keySet()));
    Map<TopicPartition, Long> ends = BrokerQueries.one(offsets.ends(wanted.keySet()));
    Map<TopicPartition, Range> limits = new HashMap<>();
    wanted.forEach(
        (each, to) ->
            limits.put(
                each,
                new Range(
                    to < 0 ? to : starts.getOrDefault(each, to), ends.getOrDefault(each, to))));
    return limits;
  }

  private static GroupDescription describe(ClusterAccess cluster, String name) {
    if (!cluster.may(AclOperation.DESCRIBE, ResourceType.GROUP, name)) {
      throw HttpFailure.of(Errors.GROUP_AUTHORIZATION_FAILED, null);
    }
    int coordinator = GroupPage.coordinator(cluster.image(), name);
    Optional<GroupDescription> found =
        BrokerQueries.one(BrokerQueries.groups(cluster).find(coordinator, name));
    GroupDescription group = found.orElseThrow(() -> silent("The group's coordinator"));
    if (!group.isUnknown()) {
      HttpFailure.check(group.error().error().code(), null);
    }
    return group;
  }

  private static Map<TopicPartition, Long> committed(
      ClusterAccess cluster, GroupDescription group) {
    Map<String, Map<TopicPartition, Long>> byGroup =
        BrokerQueries.one(BrokerQueries.groups(cluster).positions(List.of(group.listing())));
    return Optional.ofNullable(byGroup.get(group.listing().name()))
        .orElseThrow(() -> silent("The group's coordinator"));
  }

  private static Map<TopicPartition, Range> ranges(
      ClusterOffsets offsets, Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> starts = ofAll(partitions, offsets.starts(partitions));
    Map<TopicPartition, Long> ends = ofAll(partitions, offsets.ends(partitions));
    return partitions.stream()
        .collect(
            Collectors.toMap(each -> each, each -> new Range(starts.get(each), ends.get(each))));
  }

  private static Map<TopicPartition, Long> ofAll(
      Collection<TopicPartition> partitions, CompletionStage<Map<TopicPartition, Long>> response) {
    Map<TopicPartition, Long> offsets = BrokerQueries.one(response);
    for (TopicPartition each : partitions) {
      if (!offsets.containsKey(each)) {
        throw silent("The leader of " + each);
      }
    }
    return offsets;
  }

  private static HttpFailure silent(String broker) {
    return new HttpFailure(503, broker + " doesn't respond. Nothing was changed.");
  }

  private static void commit(ClusterAccess cluster, GroupListing group, OffsetResetPlan plan) {
    Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
    for (OffsetResetPlan.Move move : plan.moves()) {
      topics
          .computeIfAbsent(
              move.partition().topic(), name -> new OffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(move.partition().partition())
                  .setCommittedOffset(move.to()));
    }
    OffsetCommitResponseData response =
        BrokerQueries.one(
            cluster.call(
                group.coordinator(),
                new OffsetCommitRequestData()
                    .setGroupId(group.name())
                    .setGenerationIdOrMemberEpoch(-1)
                    .setMemberId("")
                    .setTopics(List.copyOf(topics.values())),
                VERSION));
    response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .forEach(partition -> check(partition.errorCode()));
  }

  private static void check(short error) {
    if (error == Errors.UNKNOWN_MEMBER_ID.code()) {
      throw new HttpFailure(409, OffsetResetPlan.JOINED);
    }
    HttpFailure.check(error, null);
  }
}
