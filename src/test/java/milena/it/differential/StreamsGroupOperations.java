package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Heartbeats of streams groups (KIP-1071). A group has either one member or one task, which leaves
 * a sticky assignor no choice.
 */
record StreamsGroupOperations(Choices any) {
  static final List<String> MEMBERS = List.of("s1", "s2");

  Operation heartbeat() {
    String group = any.group();
    boolean oneTask = group.equals("~g");
    String member = oneTask ? any.from(MEMBERS) : MEMBERS.get(0);
    Variable epoch = GroupOperations.epoch(group, member);

    Operation heartbeat =
        any.groupRequest(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            group,
            "member_id",
            any.usually(member, member, ""),
            "member_epoch",
            any.usually(epoch, epoch.plus(-1), epoch.plus(1), -3),
            "rebalance_timeout_ms",
            -1,
            "rack_id",
            any.usually(null, "rack", ""),
            "shutdown_application",
            any.oneIn(30));
    Operation acknowledge =
        heartbeat.with(
            "active_tasks",
            tasks(group, member),
            "standby_tasks",
            any.usually(
                List.of(), null, List.of(fields("subtopology_id", "9", "partitions", List.of(0)))),
            "warmup_tasks",
            List.of());
    Operation join =
        acknowledge.with(
            "member_epoch",
            any.usually(0, epoch),
            "active_tasks",
            List.of(),
            "rebalance_timeout_ms",
            any.usually(GroupOperations.MEMBER_TIMEOUT_MS, -1),
            "process_id",
            "process-" + member,
            "client_tags",
            List.of(),
            "topology",
            topology(oneTask ? "~b" : "~a"));
    Operation leave = heartbeat.with("member_epoch", any.usually(-1, -2));
    return any.oneOf(join, join, join, acknowledge, acknowledge, heartbeat, leave)
        .onSuccess(
            (session, response) -> {
              learn(session, group, member, response);
              if (epoch.number(session) == 0) {
                // The remaining member takes the task, before the assignor could choose between
                // two.
                session.run(plainHeartbeat(group, MEMBERS.get(1 - MEMBERS.indexOf(member))));
              }
            });
  }

  private static Operation plainHeartbeat(String group, String member) {
    return Operation.of(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            "group_id",
            group,
            "member_id",
            member,
            "member_epoch",
            GroupOperations.epoch(group, member),
            "rebalance_timeout_ms",
            -1)
        .to(Variable.groupCoordinator(group))
        .onSuccess((session, response) -> learn(session, group, member, response));
  }

  private static void learn(Session session, String group, String member, JsonNode response) {
    GroupOperations.learn(session, group, member, response);
    if (response.hasNonNull("active_tasks")) {
      tasks(group, member)
          .set(
              session,
              response
                  .path("active_tasks")
                  .valueStream()
                  .map(StreamsGroupOperations::owned)
                  .toList());
    }
  }

  private static Variable tasks(String group, String member) {
    return Variable.learned("tasks of " + group + "/" + member, List.of());
  }

  private Map<String, Object> topology(String source) {
    var subtopology =
        fields(
            "subtopology_id",
            "0",
            "source_topics",
            List.of(any.usually(source, "~missing", "~in valid", "__consumer_offsets")),
            "state_changelog_topics",
            any.oneIn(20) ? List.of(fields("name", "~changelog", "partitions", 1)) : List.of());
    return fields("epoch", any.usually(0, 0, 1), "subtopologies", List.of(subtopology));
  }

  private static Map<String, Object> owned(JsonNode tasks) {
    return fields(
        "subtopology_id",
        tasks.path("subtopology_id").asText(),
        "partitions",
        tasks.path("partitions").valueStream().map(JsonNode::asInt).toList());
  }
}
