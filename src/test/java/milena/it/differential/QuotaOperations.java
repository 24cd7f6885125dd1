package milena.it.differential;

import static milena.it.differential.Messages.fields;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/** Changes and describes client quotas. Valid quotas are too high to throttle the test. */
record QuotaOperations(Choices any) {
  Operation alter() {
    return any.request(
        ApiKeys.ALTER_CLIENT_QUOTAS,
        "entries",
        any.some(this::entry),
        "validate_only",
        any.oneIn(6));
  }

  Operation describe() {
    return any.request(
        ApiKeys.DESCRIBE_CLIENT_QUOTAS,
        "components",
        any.each(this::entityType, this::component),
        "strict",
        any.oneIn(2));
  }

  private Map<String, Object> entry() {
    List<String> types = any.each(this::entityType, type -> type);
    return fields(
        "entity",
        types.stream()
            .map(
                type ->
                    fields("entity_type", type, "entity_name", any.rarelyNull(entityName(type))))
            .toList(),
        "ops",
        any.each(
            () -> key(types),
            key ->
                fields(
                    "key",
                    key,
                    "value",
                    any.usually(any.oneOf(1e8, 2e8), 0.0, -1.0, 1e8 + 0.5, 1e10, 1e30),
                    "remove",
                    any.oneIn(4))));
  }

  private Map<String, Object> component(String type) {
    int matchType = any.usually(any.between(0, 2), 3);
    String name = entityName(type);
    return fields(
        "entity_type",
        type,
        "match_type",
        matchType,
        "match",
        any.usually(matchType == 0 ? name : null, name, null));
  }

  private String key(List<String> types) {
    String ofClient =
        any.oneOf(
            "producer_byte_rate",
            "consumer_byte_rate",
            "request_percentage",
            "controller_mutation_rate");
    String ofAddress = "connection_creation_rate";
    return any.usually(types.contains("ip") ? ofAddress : ofClient, ofClient, ofAddress, "unknown");
  }

  private String entityType() {
    return any.usually(any.oneOf("user", "user", "client-id", "client-id", "ip"), "unknown", "");
  }

  /** Addresses are literals, even the invalid one, so that no broker queries DNS. */
  private String entityName(String type) {
    return type.equals("ip")
        ? any.usually("127.0.0.9", "::x", "")
        : any.usually(any.oneOf("~u", "~v"), "", "<default>", "~a/b %");
  }
}
