package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** Heartbeats of consumer groups (KIP-848). */
record ConsumerGroupOperations(Choices any) {
  static final List<String> MEMBERS = List.of("c1", "c2");

  Operation heartbeat() {
    String group = any.group();
    String member = any.from(MEMBERS);
    Variable epoch = GroupOperations.epoch(group, member);
    Variable assigned = Variable.learned("assignment of " + group + "/" + member, List.of());
    Operation heartbeat =
        any.groupRequest(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            group,
            "member_id",
            member,
            "member_epoch",
            any.usually(epoch, epoch.plus(-1), epoch.plus(1), -3),
            "instance_id",
            any.usually(member.equals("c2") ? "i2" : null, "i2", ""),
            "rebalance_timeout_ms",
            -1);
    Operation full =
        heartbeat.with(
            "rebalance_timeout_ms",
            any.usually(GroupOperations.MEMBER_TIMEOUT_MS, -1),
            "rack_id",
            any.usually(null, "rack", ""),
            "subscribed_topic_names",
            any.rarelyNull(any.some(any::topic)),
            // Kafka resolves a valid pattern in the background, at most every ten seconds.
            "subscribed_topic_regex",
            any.usually(null, "", "("),
            "server_assignor",
            any.usually(null, "range", "unknown"),
            "topic_partitions",
            assigned);
    Operation join =
        full.with("member_epoch", 0, "topic_partitions", any.usually(List.of(), null, assigned));
    Operation acknowledge = heartbeat.with("topic_partitions", assigned);
    Operation leave = heartbeat.with("member_epoch", any.oneOf(-1, -1, -2));
    return any.oneOf(join, full, full, full, acknowledge, acknowledge, heartbeat, leave)
        .onSuccess(
            (session, response) -> {
              GroupOperations.learn(session, group, member, response);
              if (response.hasNonNull("assignment") || epoch.number(session) == 0) {
                assigned.set(
                    session,
                    response
                        .at("/assignment/topic_partitions")
                        .valueStream()
                        .map(ConsumerGroupOperations::owned)
                        .toList());
              }
            });
  }

  private static Map<String, Object> owned(JsonNode topic) {
    return fields(
        "topic_id",
        Uuid.fromString(topic.path("topic_id").asText()),
        "partitions",
        topic.path("partitions").valueStream().map(JsonNode::asInt).toList());
  }
}
