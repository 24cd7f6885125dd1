package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/** Operations for groups of every type: offsets, lookup, listing and deletion. */
record GroupOperations(Choices any) {
  /** Longer than any sequence. */
  static final int MEMBER_TIMEOUT_MS = 600_000;

  static final List<ApiKeys> DESCRIBE_APIS =
      List.of(
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.CONSUMER_GROUP_DESCRIBE,
          ApiKeys.SHARE_GROUP_DESCRIBE,
          ApiKeys.STREAMS_GROUP_DESCRIBE);

  static Variable memberId(String group, String member) {
    return Variable.learned("id of " + group + "/" + member, "");
  }

  /** A member's epoch or generation. */
  static Variable epoch(String group, String member) {
    return Variable.learned("epoch of " + group + "/" + member, 0);
  }

  /** Keeps the id and epoch from a heartbeat response. A member that has left joins next. */
  static void learn(Session session, String group, String member, JsonNode response) {
    memberId(group, member).set(session, member);
    epoch(group, member).set(session, Math.max(0, response.path("member_epoch").asInt()));
  }

  static Operation describe(Operation request, List<String> groups) {
    return request.with(request.api() == ApiKeys.DESCRIBE_GROUPS ? "groups" : "group_ids", groups);
  }

  Operation describe() {
    return describe(
            any.request(any.from(DESCRIBE_APIS), "include_authorized_operations", any.oneIn(3)),
            any.some(any::group))
        .to(any.coordinator("~g"));
  }

  Operation findCoordinator() {
    return any.request(
        ApiKeys.FIND_COORDINATOR,
        "key_type",
        any.usually(any.between(0, 1), 2, 3),
        "key",
        any.group(),
        "coordinator_keys",
        any.some(any::group));
  }

  Operation list() {
    return any.request(
        ApiKeys.LIST_GROUPS,
        "states_filter",
        filter("Stable", "empty", " Empty ", "Reconciling", "CompletingRebalance", "NotReady", "x"),
        "types_filter",
        filter("classic", "Consumer", "share", "streams", "x"));
  }

  private List<String> filter(String... values) {
    return any.oneIn(2) ? List.of() : any.some(() -> any.oneOf(values));
  }

  Operation delete() {
    return any.request(ApiKeys.DELETE_GROUPS, "groups_names", any.some(any::group))
        .to(any.coordinator("~g"));
  }

  Operation commit(List<String> members) {
    return commit(ApiKeys.OFFSET_COMMIT, any.group(), members).with("retention_time_ms", -1);
  }

  /** An OffsetCommit or TxnOffsetCommit request, of one of these members or of no member. */
  Operation commit(ApiKeys api, String group, List<String> members) {
    String member = any.from(members);
    boolean asMember = any.oneIn(2);
    var topics =
        any.topics(
            name ->
                fields(
                    "name",
                    name,
                    "topic_id",
                    Variable.topicId(name),
                    "partitions",
                    any.partitions(this::offset)));
    return any.groupRequest(
        api,
        group,
        "member_id",
        any.usually(asMember ? memberId(group, member) : "", "stranger"),
        "generation_id_or_member_epoch",
        asMember ? epoch(group, member).plus(any.usually(0, -1, 1)) : -1,
        "group_instance_id",
        any.usually(null, "static", "other"),
        "topics",
        topics);
  }

  private Map<String, Object> offset(int partition) {
    Variable tooLong = new Variable("5000 characters", session -> "m".repeat(5000));
    return fields(
        "partition_index",
        partition,
        "committed_offset",
        any.usually(any.between(0, 9), -1, -5),
        "committed_leader_epoch",
        any.usually(-1, 0, 7, -2),
        "committed_metadata",
        any.usually("", null, "note", tooLong));
  }

  Operation fetchOffsets(List<String> members) {
    var groups =
        any.each(
            any::group,
            group -> {
              String member = any.from(members);
              boolean asMember = any.oneIn(3);
              var topics =
                  any.topics(
                      name ->
                          fields(
                              "name",
                              name,
                              "topic_id",
                              Variable.topicId(name),
                              "partition_indexes",
                              any.partitions()));
              return fields(
                  "group_id",
                  group,
                  "member_id",
                  asMember ? memberId(group, member) : null,
                  "member_epoch",
                  asMember ? epoch(group, member).plus(any.usually(0, -1, 1)) : -1,
                  "topics",
                  any.rarelyNull(topics));
            });
    return any.groupRequest(
        ApiKeys.OFFSET_FETCH,
        any.group(),
        "topics",
        any.rarelyNull(
            any.topics(name -> fields("name", name, "partition_indexes", any.partitions()))),
        "groups",
        groups,
        "require_stable",
        any.oneIn(2));
  }

  Operation deleteOffsets() {
    return any.groupRequest(
        ApiKeys.OFFSET_DELETE,
        any.group(),
        "topics",
        any.topics(
            name ->
                fields(
                    "name",
                    name,
                    "partitions",
                    any.partitions(index -> fields("partition_index", index)))));
  }
}
