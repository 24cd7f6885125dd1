package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Reads the state at the end of a sequence, and clears it for the next one. */
final class VisibleState {
  private static final List<String> GROUPS = List.of("~g", "~h");

  private VisibleState() {}

  static List<Operation> queries(int nodes) {
    List<Operation> queries = new ArrayList<>();
    queries.add(RecordOperations.fetchAll("~a", 0));
    queries.add(RecordOperations.fetchAll("~a", 0).with("isolation_level", 1));
    queries.add(RecordOperations.fetchAll("~a", 1));
    queries.add(RecordOperations.fetchAll("~b", 0));
    queries.add(Operation.of(ApiKeys.DESCRIBE_ACLS, AclOperations.MATCH_ALL));
    queries.add(Operation.of(ApiKeys.DESCRIBE_CLIENT_QUOTAS));
    queries.add(
        Operation.of(
            ApiKeys.DESCRIBE_CONFIGS,
            "resources",
            List.of(
                fields("resource_type", ConfigOperations.TOPIC, "resource_name", "~a"),
                fields("resource_type", ConfigOperations.GROUP, "resource_name", "~g"))));
    IntStream.rangeClosed(1, nodes)
        .forEach(broker -> ofEachBroker().forEach(query -> queries.add(query.to(broker))));
    return queries;
  }

  private static Stream<Operation> ofEachBroker() {
    return Stream.concat(
        GroupOperations.DESCRIBE_APIS.stream()
            .map(api -> GroupOperations.describe(Operation.of(api), GROUPS)),
        Stream.of(
            Operation.of(ApiKeys.METADATA),
            Operation.of(
                ApiKeys.OFFSET_FETCH,
                "groups",
                GROUPS.stream()
                    .map(group -> fields("group_id", group, "member_epoch", -1))
                    .toList()),
            Operation.of(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                "groups",
                GROUPS.stream().map(group -> fields("group_id", group)).toList()),
            Operation.of(ApiKeys.DESCRIBE_TRANSACTIONS, "transactional_ids", List.of("~x", "~y"))));
  }

  /** Deletes the topics, and whatever can have a name outside the session's namespace. */
  static void clear(Session session) {
    session.call(
        Operation.of(ApiKeys.DELETE_GROUPS, "groups_names", List.of(""))
            .to(Variable.groupCoordinator("")));
    session.call(
        Operation.of(ApiKeys.DELETE_ACLS, "filters", List.of(fields(AclOperations.MATCH_ALL))));
    JsonNode quotas = session.call(Operation.of(ApiKeys.DESCRIBE_CLIENT_QUOTAS)).path("entries");
    session.call(
        Operation.of(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            "entries",
            quotas.valueStream().map(VisibleState::removal).toList()));
    var topics =
        session.metadata().findValuesAsText("name").stream()
            .filter(name -> !name.startsWith("__"))
            .map(name -> fields("name", name))
            .toList();
    session.call(
        Operation.of(ApiKeys.DELETE_TOPICS, "topics", topics, "timeout_ms", Operation.TIMEOUT_MS));
  }

  private static Map<String, Object> removal(JsonNode quota) {
    return fields(
        "entity",
        quota
            .path("entity")
            .valueStream()
            .map(
                part ->
                    fields(
                        "entity_type",
                        part.path("entity_type").textValue(),
                        "entity_name",
                        part.path("entity_name").textValue()))
            .toList(),
        "ops",
        quota.findValuesAsText("key").stream()
            .map(key -> fields("key", key, "remove", true))
            .toList());
  }
}
