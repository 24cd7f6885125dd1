package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * One step of a sequence. It does not depend on the other steps, so any of them can be removed.
 *
 * @param broker the id of the broker that receives the request, or a {@link Variable}
 * @param exchange sends the request, and returns the response to compare
 */
record Operation(
    ApiKeys api,
    int version,
    Map<String, Object> body,
    Object broker,
    BiFunction<Session, Operation, JsonNode> exchange) {
  /** The timeout in requests. No generated request should reach it. */
  static final int TIMEOUT_MS = 60_000;

  private static final Pattern READ_ONLY =
      Pattern.compile("Describe|List|Metadata|^Fetch|OffsetFetch|Find|OffsetFor");

  /** A request in the latest version, for broker 1. */
  static Operation of(ApiKeys api, Object... namesAndValues) {
    return new Operation(api, api.latestVersion(false), fields(namesAndValues), 1, Session::call);
  }

  Operation version(int other) {
    return new Operation(api, other, body, broker, exchange);
  }

  Operation to(Object otherBroker) {
    return new Operation(api, version, body, otherBroker, exchange);
  }

  Operation with(Object... namesAndValues) {
    Map<String, Object> changed = new LinkedHashMap<>(body);
    changed.putAll(fields(namesAndValues));
    return new Operation(api, version, changed, broker, exchange);
  }

  Operation via(BiFunction<Session, Operation, JsonNode> otherExchange) {
    return new Operation(api, version, body, broker, otherExchange);
  }

  /** Adds an action for a response without a top-level error. */
  Operation onSuccess(BiConsumer<Session, JsonNode> action) {
    return via(
        (session, operation) -> {
          JsonNode response = exchange.apply(session, operation);
          if (Session.error(response) == Errors.NONE) {
            action.accept(session, response);
          }
          return response;
        });
  }

  /** The values of the request's fields with this name, at any depth. */
  Stream<Object> values(String field) {
    return structs(body).<Object>map(struct -> struct.get(field)).filter(Objects::nonNull);
  }

  boolean has(String field, Object value) {
    return values(field).anyMatch(value::equals);
  }

  /** Whether the request names an item twice in one list. An item's first field is its key. */
  boolean repeatsItem() {
    return structs(body)
        .flatMap(struct -> struct.values().stream())
        .anyMatch(
            value ->
                value instanceof List<?> items
                    && items.stream().map(Operation::key).distinct().count() < items.size());
  }

  private static Object key(Object item) {
    Object key =
        item instanceof Map<?, ?> struct && !struct.isEmpty()
            ? struct.values().iterator().next()
            : item;
    return key instanceof List<?> parts ? Set.copyOf(parts) : key;
  }

  private static Stream<Map<?, ?>> structs(Object value) {
    if (value instanceof Map<?, ?> struct) {
      return Stream.concat(Stream.of(struct), struct.values().stream().flatMap(Operation::structs));
    }
    return value instanceof List<?> items
        ? items.stream().flatMap(Operation::structs)
        : Stream.empty();
  }

  boolean changesState() {
    return !READ_ONLY.matcher(api.name).find() && !Boolean.TRUE.equals(body.get("validate_only"));
  }

  @Override
  public String toString() {
    return api.name + " v" + version + " to " + broker + " " + body;
  }
}
