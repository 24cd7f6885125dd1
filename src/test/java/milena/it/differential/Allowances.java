package milena.it.differential;

import static milena.it.differential.Allowance.Scope.OUTCOME;
import static milena.it.differential.Allowance.Scope.SIDE_EFFECT;
import static milena.it.differential.Allowance.Scope.VALUE;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The differences in docs/reference/compatibility.md that the generators reach, by section of that
 * page.
 */
final class Allowances {
  static final List<Allowance> ALL =
      Stream.of(unusualRequests(), producers(), groups(), shareGroups(), configuration())
          .flatMap(List::stream)
          .toList();

  private Allowances() {}

  static boolean cover(Allowance.Scope scope, Mismatch mismatch) {
    return ALL.stream().anyMatch(each -> each.scope() == scope && each.covers().test(mismatch));
  }

  private static List<Allowance> unusualRequests() {
    String repeated = "Milena handles each occurrence";
    return List.of(
        VALUE.of("error messages may be worded differently", ".*(error_message|status_detail)"),
        OUTCOME
            .of("Where Kafka fails with UNKNOWN_SERVER_ERROR, closes the connection", ".*")
            .when(mismatch -> crashed(mismatch.fromKafka())),
        OUTCOME
            .of(repeated, "(Produce|Fetch|DeleteRecords|AlterClientQuotas).*")
            .whenRequest(Operation::repeatsItem),
        OUTCOME
            .of(
                "DeleteAcls deletes nothing if a filter has an unknown",
                "DeleteAcls.* NONE INVALID_REQUEST")
            .when(mismatch -> mismatch.fromKafka().contains("INVALID_REQUEST")),
        OUTCOME
            .of("ElectLeaders rejects an unknown election type", "ElectLeaders.* INVALID_REQUEST")
            .whenRequestHas("election_type", 2),
        OUTCOME
            .of("A Metadata request can mix topic names and ids", "Metadata.* absent .*")
            .whenRequest(request -> request.values("topic_id").findAny().isPresent()),
        VALUE
            .of("A Fetch request without partitions opens no session", "Fetch.session_id")
            .whenRequest(request -> request.values("partition").findAny().isEmpty()),
        OUTCOME
            .of(
                "an unknown resource type fails only that resource",
                "DescribeConfigs.* INVALID_REQUEST .*")
            .whenRequestHas("resource_type", ConfigOperations.UNKNOWN_TYPE));
  }

  private static List<Allowance> producers() {
    return List.of(
        OUTCOME.of(
            "A batch is validated only after `acks`, its codec and the leadership",
            "Produce.* INVALID_RECORD (INVALID_REQUIRED_ACKS|UNSUPPORTED_COMPRESSION_TYPE|NOT_LEADER_OR_FOLLOWER)"),
        OUTCOME
            .of("may have overtaken its first batch", "Produce.* NONE NOT_LEADER_OR_FOLLOWER")
            .whenRequest(request -> request.toString().contains("sequence +1")),
        VALUE
            .of(
                "omits aborted transactions that start after its last record",
                "Fetch.*aborted_transactions.listed")
            .withValues("true", "absent")
            .when(Allowances::startsAfterRecords),
        SIDE_EFFECT
            .of("a replaced producer cannot abort its successor's transaction", "InitProducerId.*")
            .when(mismatch -> isFenced(mismatch.fromKafka()) && isFenced(mismatch.fromMilena())),
        OUTCOME
            .of("EndTxn counts as a retry only with the epoch", "EndTxn.* PRODUCER_FENCED")
            .whenRequest(request -> request.body().get("producer_epoch").toString().contains("-1"))
            .when(
                mismatch ->
                    mismatch.follows(
                        earlier -> earlier.api() == ApiKeys.END_TXN && earlier.version() < 5)),
        VALUE
            .of("a duplicate batch has no log append time", "Produce.*log_append_time_ms")
            .withValues("\\d+", "-1"));
  }

  private static List<Allowance> groups() {
    String withoutOffsets = "A group that never had members exists only while it has offsets";
    String changedTopology = "rejects a changed topology only while it has members";
    return List.of(
        SIDE_EFFECT
            .of(withoutOffsets, ".*OffsetCommit.*")
            .when(
                mismatch ->
                    mismatch.fromKafka().contains("OFFSET_METADATA_TOO_LARGE")
                        && !mismatch.fromKafka().contains("NONE")),
        OUTCOME.of(withoutOffsets, "(ListGroups|DescribeGroups).*").beside("protocol_type", ""),
        OUTCOME
            .of(
                withoutOffsets,
                "(OffsetDelete|DeleteGroups).* NONE GROUP_ID_NOT_FOUND"
                    + "|.*OffsetCommit.* UNKNOWN_MEMBER_ID (GROUP_ID_NOT_FOUND|ILLEGAL_GENERATION)"
                    + "|(ShareGroupHeartbeat|AlterShareGroupOffsets).* GROUP_ID_NOT_FOUND NONE")
            .after(ApiKeys.OFFSET_COMMIT, ApiKeys.TXN_OFFSET_COMMIT, ApiKeys.JOIN_GROUP),
        OUTCOME.of(
            "A member whose group has expired or become classic gets UNKNOWN_MEMBER_ID",
            ".*GroupHeartbeat.* GROUP_ID_NOT_FOUND UNKNOWN_MEMBER_ID"),
        VALUE
            .of("A committed leader epoch of -2 is stored as -1", "OffsetFetch.*leader_epoch")
            .withValues("-2", "-1"),
        VALUE
            .of(
                "repeats its previous epoch is sent its assignment again",
                "ConsumerGroupHeartbeat.assignment.*")
            .when(mismatch -> mismatch.fromKafka().get("assignment").equals("null"))
            .whenRequest(request -> request.body().get("member_epoch").toString().contains("-1")),
        OUTCOME
            .of(
                "A static member can repeat its join",
                "ConsumerGroupHeartbeat.* UNRELEASED_INSTANCE_ID NONE")
            .when(Allowances::repeatsStaticJoin),
        OUTCOME
            .of(
                "A pattern is validated before the member",
                "ConsumerGroupHeartbeat.* INVALID_REGULAR_EXPRESSION")
            .whenRequestHas("subscribed_topic_regex", "("),
        OUTCOME
            .of(changedTopology, "StreamsGroupHeartbeat.* INVALID_REQUEST NONE")
            .when(mismatch -> mismatch.follows(earlier -> earlier.has("member_epoch", -1)))
            .whenRequest(request -> request.body().containsKey("topology")),
        OUTCOME
            .of(changedTopology, "StreamsGroupHeartbeat.*")
            .when(mismatch -> isStale(mismatch.fromKafka()) && !isStale(mismatch.fromMilena())),
        VALUE
            .of("missed a response is sent its tasks again", "StreamsGroupHeartbeat.\\w+_tasks.*")
            .when(mismatch -> mismatch.fromKafka().get("active_tasks").equals("null")),
        OUTCOME
            .of(
                "A shutdown request counts if and only if its heartbeat succeeds",
                "StreamsGroupHeartbeat.status.status_code")
            .when(
                mismatch ->
                    mismatch.follows(earlier -> earlier.has("shutdown_application", true))));
  }

  private static List<Allowance> shareGroups() {
    String upToDate = "start offset and lag include the latest fetch and acknowledgement";
    return List.of(
        VALUE.of(
            "gets its partitions with its first heartbeat",
            "ShareGroup.*_epoch|ShareGroupHeartbeat.assignment.*"),
        VALUE.of("Members get a shorter heartbeat interval", "ShareGroupHeartbeat.*interval_ms"),
        VALUE
            .of(upToDate, "DescribeShareGroupOffsets.*start_offset")
            .after(ApiKeys.SHARE_FETCH)
            .withValues("-?\\d+", "\\d+")
            .when(mismatch -> Long.parseLong(mismatch.kafka()) < Long.parseLong(mismatch.milena())),
        VALUE
            .of(upToDate, "DescribeShareGroupOffsets.*lag")
            .after(ApiKeys.SHARE_FETCH)
            .beside("start_offset", "-1"),
        VALUE
            .of("The lag is 0 if the start offset is beyond", "DescribeShareGroupOffsets.*lag")
            .withValues("-\\d+", "0"),
        VALUE
            .of("unknown if the start offset is negative", "DescribeShareGroupOffsets.*lag")
            .beside("start_offset", "-2"),
        SIDE_EFFECT
            .of(
                "ignores a topic if none of the named partitions exists",
                "AlterShareGroupOffsets.*")
            .when(mismatch -> resetsNoPartitionOfATopic(mismatch.fromKafka())),
        VALUE
            .of(
                "still lists the topic in the response",
                "AlterShareGroupOffsets.responses.topic_id")
            .whenRequestHas("partitions", List.of()),
        OUTCOME
            .of(
                "may stop at its record limit within a partly delivered batch",
                "ShareFetch.*acquired_records.delivery_count")
            .withValues("1", "absent")
            .whenRequestHas("max_records", 1, 2)
            .after(ApiKeys.SHARE_ACKNOWLEDGE),
        OUTCOME
            .of("reject an empty group id", "Share(Fetch|Acknowledge).* INVALID_REQUEST")
            .whenRequestHas("group_id", ""),
        OUTCOME
            .of(
                "acknowledgements that overlap or start at offset -1",
                "Share(Fetch|Acknowledge).responses.* INVALID_REQUEST")
            .whenRequest(ShareDeliveryOperations::mayOverlap));
  }

  private static List<Allowance> configuration() {
    String minIsr = "A new cluster gets no dynamic cluster-wide value";
    return List.of(
        VALUE.of(minIsr, ".*configs.(config_source|synonyms.*)").forKey("min.insync.replicas"),
        OUTCOME
            .of(minIsr, "AlterConfigs.* INVALID_CONFIG NONE")
            .forKey(ConfigOperations.BROKER + ",]"),
        VALUE
            .of(
                "Spaces around a number in a group config are ignored",
                "ListConfigResources.*listed")
            .withValues("absent", "true")
            .when(
                mismatch ->
                    mismatch.follows(
                        earlier ->
                            earlier
                                .values("value")
                                .anyMatch(value -> value.toString().matches(" \\d+ ")))),
        VALUE
            .of("so they are the values in effect", "CreateTopics.topics.configs.value")
            .beside("config_source", "1"),
        OUTCOME
            .of(
                "APPEND and SUBTRACT also work for client metrics",
                "IncrementalAlterConfigs.* INVALID_CONFIG .*")
            .forKey(ConfigOperations.CLIENT_METRICS + ",")
            .whenRequestHas("config_operation", ConfigOperations.APPEND, ConfigOperations.SUBTRACT),
        SIDE_EFFECT
            .of("ignore empty and repeated entries, and spaces", "IncrementalAlterConfigs.*")
            .whenRequest(ConfigOperations::editsUntidyList));
  }

  private static boolean crashed(Observation response) {
    return response.contains("UNKNOWN_SERVER_ERROR") || response.contains("NETWORK_EXCEPTION");
  }

  private static boolean startsAfterRecords(Mismatch aborted) {
    String batches = aborted.path().replaceAll("aborted_transactions.*", "records[");
    long firstOffset = Long.parseLong(aborted.path().replaceAll(".*,|].*", ""));
    return aborted.fromKafka().below(batches).values().keySet().stream()
        .allMatch(path -> Long.parseLong(path.replaceAll(".*\\[|,.*", "")) < firstOffset);
  }

  private static boolean repeatsStaticJoin(Mismatch mismatch) {
    Map<String, Object> join = mismatch.operation().body();
    return mismatch.follows(
        earlier ->
            Stream.of("group_id", "member_id", "instance_id")
                .allMatch(field -> earlier.has(field, join.get(field))));
  }

  private static boolean resetsNoPartitionOfATopic(Observation response) {
    return Scenario.PARTITION_COUNTS.keySet().stream()
        .map(topic -> response.below("responses[" + topic + "]"))
        .anyMatch(topic -> !topic.values().isEmpty() && !topic.contains("NONE"));
  }

  private static boolean isFenced(Observation response) {
    return response.contains("PRODUCER_FENCED") || response.contains("INVALID_PRODUCER_EPOCH");
  }

  private static boolean isStale(Observation heartbeat) {
    return heartbeat.get("status[0].status_code").equals("0");
  }
}
