package milena.it.differential;

import static milena.it.differential.Messages.fields;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The members and start offsets of share groups (KIP-932). Each member has its own topic, which
 * leaves the assignor no choice.
 */
record ShareGroupOperations(Choices any) {
  static Operation join(String group, String topic) {
    return awaitingAssignment(
        Operation.of(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                "group_id",
                group,
                "member_id",
                member(topic),
                "subscribed_topic_names",
                List.of(topic))
            .to(Variable.groupCoordinator(group)),
        group,
        topic);
  }

  Operation heartbeat() {
    String group = any.group();
    String topic = any.oneOf("~a", "~a", "~b");
    Variable epoch = GroupOperations.epoch(group, member(topic));
    return awaitingAssignment(
        any.groupRequest(
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            group,
            "member_id",
            any.usually(member(topic), ""),
            "member_epoch",
            any.usually(any.oneOf(epoch, -1), 0, 1000, -2),
            "rack_id",
            any.usually(null, "rack", ""),
            "subscribed_topic_names",
            any.usually(
                List.of(topic),
                null,
                List.of(),
                List.of(topic, topic),
                List.of(topic, "~missing"))),
        group,
        topic);
  }

  private static String member(String topic) {
    return "reader-" + topic.substring(1);
  }

  /** Kafka initializes a topic's state in the background, and assigns it in a later heartbeat. */
  private static Operation awaitingAssignment(Operation heartbeat, String group, String topic) {
    Variable epoch = GroupOperations.epoch(group, member(topic));
    Operation next =
        heartbeat.with("member_epoch", epoch, "subscribed_topic_names", List.of(topic));
    Operation describe =
        Operation.of(ApiKeys.SHARE_GROUP_DESCRIBE, "group_ids", List.of(group))
            .to(heartbeat.broker());
    return heartbeat.onSuccess(
        (session, first) -> {
          GroupOperations.learn(session, group, member(topic), first);
          if (epoch.number(session) > 0) {
            session.callUntil(
                next,
                response -> {
                  GroupOperations.learn(session, group, member(topic), response);
                  return session.call(describe).findParents("topic_name").stream()
                      .anyMatch(
                          assigned ->
                              assigned
                                      .path("topic_name")
                                      .asText()
                                      .equals(session.names().actual(topic))
                                  && assigned.path("partitions").size()
                                      == Scenario.PARTITION_COUNTS.get(topic));
                });
          }
        });
  }

  /** Names no unknown partition of a known topic, for which Kafka retries for 15 seconds. */
  Operation describeOffsets() {
    var groups =
        any.each(
            any::group,
            group ->
                fields(
                    "group_id",
                    group,
                    "topics",
                    any.oneOf(
                        null,
                        any.topics(
                            name ->
                                fields(
                                    "topic_name",
                                    name,
                                    "partitions",
                                    any.some(
                                        () ->
                                            any.between(
                                                0,
                                                Scenario.PARTITION_COUNTS.getOrDefault(name, 1)
                                                    - 1)))))));
    return any.request(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, "groups", groups)
        .to(any.coordinator("~g"));
  }

  /** Names no negative partition, after which Kafka never assigns the whole topic. */
  Operation alterOffsets() {
    var topics =
        any.topics(
            name ->
                fields(
                    "topic_name",
                    name,
                    "partitions",
                    any.partitions(
                        index ->
                            fields(
                                "partition_index",
                                Math.abs(index),
                                "start_offset",
                                any.usually(any.between(0, 3), -1, -2, 1000)))));
    return any.groupRequest(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, any.group(), "topics", topics);
  }

  Operation deleteOffsets() {
    return any.groupRequest(
        ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
        any.group(),
        "topics",
        any.topics(name -> fields("topic_name", name)));
  }
}
