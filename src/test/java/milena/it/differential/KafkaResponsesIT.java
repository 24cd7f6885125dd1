package milena.it.differential;

import static milena.it.differential.Messages.fields;
import static org.junit.Assert.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetSocketAddress;
import java.util.List;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.Before;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Kafka's responses in cases that {@link DifferentialIT} found. Check them with -Dbroker=kafka. */
@Category(Slow.class)
public class KafkaResponsesIT extends JUnitSuite {
  private static final Cluster CLUSTER = new Cluster();
  private static List<InetSocketAddress> addresses;

  private final Session session = new Session(addresses);

  @BeforeClass
  public static void startBroker() {
    addresses = CLUSTER.start(TestBroker.KIND, 1);
  }

  @AfterClass
  public static void stopBroker() {
    CLUSTER.close();
  }

  @Before
  public void createTopics() {
    session.run(TopicOperations.create(Scenario.PARTITION_COUNTS, 1));
  }

  @After
  public void closeSession() {
    session.close();
  }

  @Test
  public void describeProducersRejectsAnInvalidTopicName() {
    var topic = fields("name", "a b", "partition_indexes", List.of(0));
    expect(
        "topics[a b].partitions[0].error_code",
        "INVALID_TOPIC_EXCEPTION",
        Operation.of(ApiKeys.DESCRIBE_PRODUCERS, "topics", List.of(topic)));
  }

  @Test
  public void anUnknownTransactionStateIsReportedOnce() {
    expect(
        "unknown_state_filters",
        "(x)",
        Operation.of(ApiKeys.LIST_TRANSACTIONS, "state_filters", List.of("x", "x")));
  }

  @Test
  public void listOffsetsFencesLeaderEpochsBelowMinusOne() {
    var topic = fields("name", "~a", "partitions", List.of(fields("current_leader_epoch", -2)));
    expect(
        "topics[~a].partitions[0].error_code",
        "FENCED_LEADER_EPOCH",
        Operation.of(ApiKeys.LIST_OFFSETS, "topics", List.of(topic)));
  }

  @Test
  public void produceReportsAnUnknownPartitionBeforeInvalidAcks() {
    expect(
        "responses[id of ~a].partition_responses[9].error_code",
        "UNKNOWN_TOPIC_OR_PARTITION",
        RecordOperations.produce("~a", 9, Batches.valid(1)).with("acks", 2));
  }

  @Test
  public void aTimeoutLimitsOnlyTheWaitForOtherReplicas() {
    session.run(ConfigOperations.set(ConfigOperations.TOPIC, "~a", "flush.messages", "1"));
    for (int offset = 1; offset <= 20; offset++) {
      int timeoutMs = -(offset % 2);
      expect(
          "responses[id of ~a].partition_responses[0].error_code",
          "NONE",
          RecordOperations.produce("~a", 0, Batches.valid(1))
              .with("timeout_ms", timeoutMs, "acks", offset <= 10 ? 1 : -1));
      var partition = fields("partition_index", 0, "offset", offset);
      var topics = List.of(fields("name", "~a", "partitions", List.of(partition)));
      expect(
          "topics[~a].partitions[0].error_code",
          "NONE",
          Operation.of(ApiKeys.DELETE_RECORDS, "topics", topics, "timeout_ms", timeoutMs));
    }
  }

  @Test
  public void configsAreValidatedBeforeTheTopicIsLookedUp() {
    expect(
        "responses[2,~c].error_code",
        "INVALID_CONFIG",
        ConfigOperations.set(ConfigOperations.TOPIC, "~c", "retention.ms", "x"));
    expect(
        "responses[2,a b].error_code",
        "INVALID_TOPIC_EXCEPTION",
        ConfigOperations.set(ConfigOperations.TOPIC, "a b", "retention.ms", "1"));
  }

  @Test
  public void theIntervalOfClientMetricsIsValidatedBeforeTheirPatterns() {
    var configs =
        List.of(fields("name", "match", "value", "a"), fields("name", "interval.ms", "value", "1"));
    var resource =
        fields(
            "resource_type",
            ConfigOperations.CLIENT_METRICS,
            "resource_name",
            "~m",
            "configs",
            configs);
    expect(
        "responses[16,~m].error_code",
        "INVALID_REQUEST",
        Operation.of(ApiKeys.ALTER_CONFIGS, "resources", List.of(resource)));
  }

  @Test
  public void aGroupShowsAnInternalConfigThatTheBrokerSets() {
    var group = fields("resource_type", ConfigOperations.GROUP, "resource_name", "~g");
    expect(
        "results[32,~g].configs[share.assignor.offload.enable].value",
        "false",
        Operation.of(ApiKeys.DESCRIBE_CONFIGS, "resources", List.of(group)));
  }

  @Test
  public void onlyChangesThatAffectTheAssignmentStartAnEpoch() {
    expect("member_epoch", "1", joinConsumer());
    expect("member_epoch", "2", joinConsumer("~a"));
    expect("member_epoch", "2", joinConsumer("~a").with("server_assignor", "range"));
  }

  @Test
  public void aMemberWithoutAPatternIsDescribedWithAnEmptyOne() {
    session.run(joinConsumer("~a"));
    expect(
        "groups[~g].members[m].subscribed_topic_regex",
        "",
        Operation.of(ApiKeys.CONSUMER_GROUP_DESCRIBE, "group_ids", List.of("~g")));
  }

  @Test
  public void anUnknownAssignorIsReportedBeforeAnUnknownGroup() {
    expect(
        "error_code",
        "UNSUPPORTED_ASSIGNOR",
        joinConsumer().with("member_epoch", 5, "server_assignor", "x"));
  }

  @Test
  public void aClassicMemberOfAConsumerGroupCannotUseAnUnknownInstanceId() {
    session.run(joinConsumer("~a"));
    expect(
        "error_code",
        "UNKNOWN_MEMBER_ID",
        heartbeatOfNewClassicMember().with("group_instance_id", "other"));
  }

  @Test
  public void stateFiltersAreTrimmed() {
    session.run(joinConsumer("~a"));
    expect(
        "groups[~g].group_state",
        "Stable",
        Operation.of(ApiKeys.LIST_GROUPS, "states_filter", List.of(" stable ")));
  }

  @Test
  public void newerApisRejectTheEmptyGroupId() {
    expect("error_code", "INVALID_GROUP_ID", Operation.of(ApiKeys.OFFSET_DELETE));
    for (ApiKeys api :
        List.of(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.STREAMS_GROUP_DESCRIBE)) {
      expect(
          "groups[].error_code", "INVALID_GROUP_ID", Operation.of(api, "group_ids", List.of("")));
    }
  }

  @Test
  public void aStreamsGroupWithoutEndpointsSendsNone() {
    expect("partitions_by_user_endpoint", "null", joinStreams("~a"));
  }

  @Test
  public void topicNamesOfATopologyAreValidatedFirst() {
    expect("error_code", "STREAMS_INVALID_TOPOLOGY", joinStreams("a b").with("member_id", ""));
  }

  @Test
  public void aShareGroupHasNoCommittedOffsets() {
    session.run(ShareGroupOperations.join("~g", "~a"));
    expect("error_code", "NONE", Operation.of(ApiKeys.OFFSET_FETCH, "group_id", "~g").version(7));
    expect(
        "error_code", "GROUP_ID_NOT_FOUND", Operation.of(ApiKeys.OFFSET_DELETE, "group_id", "~g"));
  }

  @Test
  public void aTransactionCannotCommitOffsetsForAShareGroup() {
    session.run(ShareGroupOperations.join("~g", "~a"));
    session.run(TransactionOperations.init("~x"));
    expect("topics[~a].partitions[0].error_code", "GROUP_ID_NOT_FOUND", commitInTransaction(-1));
  }

  @Test
  public void aFencedProducerIsReportedBeforeAnUnknownMember() {
    session.run(TransactionOperations.init("~x"));
    session.run(commitInTransaction(-1));
    session.run(TransactionOperations.init("~x"));
    expect("topics[~a].partitions[0].error_code", "INVALID_PRODUCER_EPOCH", commitInTransaction(7));
  }

  @Test
  public void leavingAGroupOfAnotherTypeFailsForEachMember() {
    session.run(joinStreams("~a"));
    expect(
        "members[m].error_code",
        "UNKNOWN_MEMBER_ID",
        Operation.of(
            ApiKeys.LEAVE_GROUP, "group_id", "~g", "members", List.of(fields("member_id", "m"))));
  }

  @Test
  public void aPartitionThatAResetOmittedStartsAtItsFirstRecord() {
    var topic = fields("topic_name", "~a", "partitions", List.of(fields("partition_index", 0)));
    session.run(
        Operation.of(
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS, "group_id", "~g", "topics", List.of(topic)));
    session.run(ShareGroupOperations.join("~g", "~a"));
    expect(
        "groups[~g].topics[~a].partitions[1].start_offset",
        "0",
        Operation.of(
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, "groups", List.of(fields("group_id", "~g"))));
  }

  @Test
  public void aPartitionWithoutAcknowledgementsGetsNoResult() {
    session.run(Operation.of(ApiKeys.SHARE_FETCH, "group_id", "~g", "member_id", "m"));
    var topic =
        fields(
            "topic_id",
            Variable.topicId("~a"),
            "partitions",
            List.of(fields("partition_index", 0)));
    Observation response =
        session.run(
            Operation.of(
                ApiKeys.SHARE_ACKNOWLEDGE,
                "group_id",
                "~g",
                "member_id",
                "m",
                "share_session_epoch",
                1,
                "topics",
                List.of(topic)));
    assertEquals("NONE", response.get("error_code"));
    assertEquals("absent", response.get("responses[id of ~a].partitions[0].error_code"));
  }

  private void expect(String path, String value, Operation request) {
    Observation response = session.run(request);
    assertEquals(response.toString(), value, response.get(path));
  }

  private Operation heartbeatOfNewClassicMember() {
    var range = fields("name", "range", "metadata", ClassicGroupOperations.subscription("~b"));
    JsonNode joined =
        session.call(
            join(ApiKeys.JOIN_GROUP)
                .version(3)
                .with("member_id", "", "session_timeout_ms", 60_000)
                .with("protocol_type", "consumer", "protocols", List.of(range)));
    return Operation.of(
            ApiKeys.HEARTBEAT, "group_id", "~g", "member_id", joined.get("member_id").asText())
        .with("generation_id", joined.get("generation_id").asInt());
  }

  private static Operation commitInTransaction(int generation) {
    var topic = fields("name", "~a", "partitions", List.of(fields("partition_index", 0)));
    return Operation.of(ApiKeys.TXN_OFFSET_COMMIT, "group_id", "~g", "topics", List.of(topic))
        .with("transactional_id", "~x", "producer_id", TransactionOperations.id("~x"))
        .with("generation_id_or_member_epoch", generation)
        .version(5);
  }

  private static Operation joinConsumer(String... topics) {
    return join(ApiKeys.CONSUMER_GROUP_HEARTBEAT)
        .with("subscribed_topic_names", List.of(topics), "topic_partitions", List.of());
  }

  private static Operation joinStreams(String source) {
    var subtopology = fields("subtopology_id", "0", "source_topics", List.of(source));
    return join(ApiKeys.STREAMS_GROUP_HEARTBEAT)
        .with("active_tasks", List.of(), "standby_tasks", List.of(), "warmup_tasks", List.of())
        .with("process_id", "p", "topology", fields("subtopologies", List.of(subtopology)));
  }

  private static Operation join(ApiKeys api) {
    return Operation.of(api, "group_id", "~g", "member_id", "m", "rebalance_timeout_ms", 60_000);
  }
}
