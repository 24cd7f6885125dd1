package milena.it.differential;

import static milena.it.differential.Messages.fields;

import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;

/** The classic group protocol. With more than two members, the next leader would be arbitrary. */
record ClassicGroupOperations(Choices any) {
  static final List<String> MEMBERS = List.of("dynamic", "static");
  private static final int FIRST_STATIC_JOIN_VERSION = 5;

  Operation join() {
    return join(any.from(MEMBERS));
  }

  Operation join(String member) {
    String group = any.group();
    Variable subscription = subscription(any.usually("~a", "~b"));
    var protocols =
        any
            .usually(
                List.of("range"), List.of("range", "sticky"), List.of("sticky"), List.<String>of())
            .stream()
            .map(name -> fields("name", name, "metadata", subscription))
            .toList();
    Operation join =
        any.groupRequest(
            ApiKeys.JOIN_GROUP,
            group,
            "member_id",
            GroupOperations.memberId(group, member),
            "session_timeout_ms",
            any.usually(GroupOperations.MEMBER_TIMEOUT_MS, 1, -1, Integer.MAX_VALUE),
            "rebalance_timeout_ms",
            GroupOperations.MEMBER_TIMEOUT_MS,
            "protocol_type",
            any.usually("consumer", "connect", ""),
            "protocols",
            protocols);
    if (any.oneIn(12)) {
      return join.with("member_id", "stranger", "group_instance_id", instanceId(member));
    }
    if (member.equals("static")) {
      join =
          join.version(Math.max(join.version(), FIRST_STATIC_JOIN_VERSION))
              .with(
                  "group_instance_id",
                  member,
                  "member_id",
                  any.oneOf("", join.body().get("member_id")));
    }
    return join.via((session, request) -> session.rebalances().join(group, member, request));
  }

  /** Only the leader syncs, because a follower's request would block. */
  Operation sync() {
    String group = any.group();
    var assignments =
        any.each(
            () -> any.from(MEMBERS),
            member ->
                fields(
                    "member_id",
                    GroupOperations.memberId(group, member),
                    "assignment",
                    assignment(MEMBERS.indexOf(member))));
    return any.groupRequest(
        ApiKeys.SYNC_GROUP,
        group,
        "member_id",
        any.usually(Rebalances.leader(group), "stranger", ""),
        "generation_id",
        generation(group, any.from(MEMBERS)),
        "group_instance_id",
        instanceId("dynamic"),
        "protocol_type",
        any.usually("consumer", null, "connect"),
        "protocol_name",
        any.usually("range", null, "sticky"),
        "assignments",
        assignments);
  }

  Operation heartbeat() {
    String group = any.group();
    String member = any.from(MEMBERS);
    return any.groupRequest(
        ApiKeys.HEARTBEAT,
        group,
        "member_id",
        memberId(group, member),
        "generation_id",
        generation(group, member),
        "group_instance_id",
        instanceId(member));
  }

  Operation leave() {
    String group = any.group();
    var members =
        any.each(
            () -> any.from(MEMBERS),
            member ->
                fields(
                    "member_id", memberId(group, member), "group_instance_id", instanceId(member)));
    return any.groupRequest(
        ApiKeys.LEAVE_GROUP,
        group,
        "member_id",
        memberId(group, any.from(MEMBERS)),
        "members",
        members);
  }

  private Object memberId(String group, String member) {
    return any.usually(GroupOperations.memberId(group, member), "stranger", "");
  }

  private String instanceId(String member) {
    return any.usually(member.equals("static") ? member : null, null, "static", "other");
  }

  private Variable generation(String group, String member) {
    return GroupOperations.epoch(group, member).plus(any.usually(0, -1, 1));
  }

  static Variable subscription(String topic) {
    return new Variable(
        "subscription to " + topic,
        session ->
            ConsumerProtocol.serializeSubscription(
                new Subscription(List.of(session.names().actual(topic)))));
  }

  private static Variable assignment(int partition) {
    return new Variable(
        "assignment of ~a-" + partition,
        session ->
            ConsumerProtocol.serializeAssignment(
                new Assignment(
                    List.of(new TopicPartition(session.names().actual("~a"), partition)))));
  }
}
