package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** Waits for the work that continues after a response, so that no result depends on timing. */
final class Quiescence {
  /** A client id outside every session's namespace. Its quota marks a point in the metadata log. */
  private static final String MARKER = new Namespace().actual("~marker");

  private static final AtomicLong MARKS = new AtomicLong();
  private static final int CONSUMER = -1;

  /** With this replica id, ListOffsets returns the log end offset instead of the high watermark. */
  private static final int DEBUGGING_REPLICA = -2;

  private Quiescence() {}

  static void await(Session session, ApiKeys after) {
    if (after == ApiKeys.ALTER_PARTITION_REASSIGNMENTS) {
      session.callUntil(
          Operation.of(ApiKeys.LIST_PARTITION_REASSIGNMENTS, "timeout_ms", Operation.TIMEOUT_MS),
          response -> response.path("topics").isEmpty());
    }
    if (after.forwardable) {
      // A broker shows a change before it has applied it, but applies it before it shows the next.
      awaitMetadata(session);
      awaitMetadata(session);
    }
    if (after == ApiKeys.END_TXN || after == ApiKeys.INIT_PRODUCER_ID) {
      awaitTransactionMarkers(session);
    }
    session.rebalances().complete();
    if (after.forwardable || after == ApiKeys.PRODUCE || session.brokers().size() > 1) {
      awaitReplicas(session);
    }
  }

  static void awaitCoordinators(Session session) {
    for (ApiKeys api : List.of(ApiKeys.LIST_GROUPS, ApiKeys.LIST_TRANSACTIONS)) {
      awaitOnAllBrokers(session, Operation.of(api), Quiescence::hasNoErrors);
    }
  }

  /** Followers serve consumers too, but learn the leader's offsets only with their next fetch. */
  static void awaitFollowers(Session session, Stream<Object> topics) {
    var named = topics.map(name -> fields("name", name)).toList();
    for (JsonNode topic :
        session.call(Operation.of(ApiKeys.METADATA, "topics", named)).path("topics")) {
      String name = session.names().symbolic(topic.path("name").asText());
      for (JsonNode partition : topic.path("partitions")) {
        Operation fetch =
            RecordOperations.fetchAll(name, partition.path("partition_index").asInt());
        List<JsonNode> ofLeader = offsets(session.call(fetch));
        for (JsonNode replica : partition.path("replica_nodes")) {
          session.callUntil(
              fetch.to(replica.asInt()), response -> offsets(response).equals(ofLeader));
        }
      }
    }
  }

  private static List<JsonNode> offsets(JsonNode fetched) {
    return Stream.of("log_start_offset", "last_stable_offset", "high_watermark")
        .map(fetched::findPath)
        .toList();
  }

  private static void awaitMetadata(Session session) {
    long mark = MARKS.incrementAndGet();
    var entity = fields("entity_type", "client-id", "entity_name", MARKER);
    var quota = fields("key", "producer_byte_rate", "value", mark);
    session.call(
        Operation.of(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            "entries",
            List.of(fields("entity", List.of(entity), "ops", List.of(quota)))));
    var filter = fields("entity_type", "client-id", "match", MARKER);
    awaitOnAllBrokers(
        session,
        Operation.of(ApiKeys.DESCRIBE_CLIENT_QUOTAS, "components", List.of(filter)),
        response -> response.findPath("value").asLong() == mark);
  }

  private static void awaitTransactionMarkers(Session session) {
    List<String> ending = List.of("PrepareCommit", "PrepareAbort", "PrepareEpochFence");
    awaitOnAllBrokers(
        session,
        Operation.of(ApiKeys.LIST_TRANSACTIONS, "state_filters", ending).version(0),
        response -> response.path("transaction_states").isEmpty());
  }

  /** Learns topic ids and leaders, and waits until each leader has committed its whole log. */
  private static void awaitReplicas(Session session) {
    Map<Integer, List<Object>> topicsByLeader = new TreeMap<>();
    for (JsonNode topic : session.metadata().path("topics")) {
      String name = session.names().symbolic(topic.path("name").asText());
      String id = topic.path("topic_id").asText();
      Variable.topicId(name).set(session, Uuid.fromString(id));
      session.names().alias(id, "id of " + name);
      for (JsonNode partition : topic.path("partitions")) {
        int index = partition.path("partition_index").asInt();
        int leader = partition.path("leader_id").asInt();
        Variable.leader(name, index).set(session, leader);
        var latest =
            fields(
                "partition_index",
                index,
                "current_leader_epoch",
                partition.path("leader_epoch").asInt(),
                "timestamp",
                -1);
        topicsByLeader
            .computeIfAbsent(leader, absent -> new ArrayList<>())
            .add(fields("name", name, "partitions", List.of(latest)));
      }
    }
    topicsByLeader.forEach(
        (leader, topics) -> {
          Operation list = Operation.of(ApiKeys.LIST_OFFSETS, "topics", topics).to(leader);
          session.callUntil(
              list.with("replica_id", CONSUMER),
              committed ->
                  hasNoErrors(committed)
                      && committed
                          .findValues("offset")
                          .equals(
                              session
                                  .call(list.with("replica_id", DEBUGGING_REPLICA))
                                  .findValues("offset")));
        });
  }

  private static void awaitOnAllBrokers(
      Session session, Operation query, Predicate<JsonNode> condition) {
    session.brokers().forEach(broker -> session.callUntil(query.to(broker), condition));
  }

  private static boolean hasNoErrors(JsonNode response) {
    return response.findValues("error_code").stream().allMatch(code -> code.asInt() == 0);
  }
}
