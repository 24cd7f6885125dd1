package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** Acquires and acknowledges records. Two consumers of each group compete for one partition. */
record ShareDeliveryOperations(Choices any) {
  private static final int ACCEPT = 1;
  private static final int RELEASE = 2;
  private static final int REJECT = 3;
  private static final int RENEW = 4;

  private record Reader(String group, String topic, int number) {
    Variable variable(String name) {
      return Variable.learned(name + " of " + group + "/" + number, 0);
    }
  }

  static List<Operation> subscribe(String group, String topic) {
    return List.of(
        ConfigOperations.set(ConfigOperations.GROUP, group, "share.auto.offset.reset", "earliest"),
        ShareGroupOperations.join(group, topic));
  }

  /** Produces first: an empty response could also mean that the partition is still loading. */
  Operation fetch() {
    Reader reader = reader();
    Operation produce =
        RecordOperations.produce(reader.topic(), 0, Batches.valid(any.between(1, 3)));
    // Whether a fetch acquires the records that it releases is a race in Kafka.
    List<?> batches =
        any.oneIn(3) ? List.of(acknowledgement(reader, any.oneOf(ACCEPT, REJECT))) : List.of();
    Operation fetch =
        request(ApiKeys.SHARE_FETCH, reader, batches)
            .with(
                "max_wait_ms",
                Operation.TIMEOUT_MS,
                "min_bytes",
                1,
                "max_bytes",
                RecordOperations.MAX_BYTES,
                "max_records",
                any.oneOf(1, 2, 100),
                "batch_size",
                100,
                "share_acquire_mode",
                any.between(0, 1));
    return fetch.via(
        (session, request) -> {
          session.run(produce);
          return fetch.exchange().apply(session, request);
        });
  }

  Operation acknowledge() {
    Reader reader = reader();
    int type = any.usually(any.oneOf(ACCEPT, RELEASE, RELEASE, REJECT, RENEW), 0, 5, -1);
    List<?> batches =
        Stream.generate(() -> acknowledgement(reader, type)).limit(any.usually(1, 0, 2)).toList();
    return request(ApiKeys.SHARE_ACKNOWLEDGE, reader, batches)
        .with("is_renew_ack", any.usually(type == RENEW, type != RENEW));
  }

  private Reader reader() {
    return any.oneIn(4) ? new Reader("~h", "~b", 1) : new Reader("~g", "~a", any.oneOf(1, 1, 2));
  }

  private Map<String, Object> acknowledgement(Reader reader, int type) {
    Variable first = reader.variable("first_offset");
    Variable last = reader.variable("last_offset");
    return fields(
        "first_offset",
        any.usually(first, last, first.plus(-1), 1000),
        "last_offset",
        any.usually(any.oneOf(last, last, first), last.plus(-1)),
        "acknowledge_types",
        any.usually(List.of(type), List.of(), List.of(type, ACCEPT)));
  }

  private Operation request(ApiKeys api, Reader reader, List<?> batches) {
    Variable epoch = reader.variable("session epoch");
    var topic =
        fields(
            "topic_id",
            Variable.topicId(reader.topic()),
            "partitions",
            List.of(fields("partition_index", 0, "acknowledgement_batches", batches)));
    return any.request(
            api,
            "group_id",
            any.usually(reader.group(), reader.group(), null, ""),
            "member_id",
            new Uuid(1, reader.number()).toString(),
            "share_session_epoch",
            any.usually(epoch, epoch.plus(5), -2),
            "topics",
            List.of(topic))
        .to(Variable.leader(reader.topic(), 0))
        .onSuccess(
            (session, response) -> {
              response
                  .findValues("acquired_records")
                  .forEach(ranges -> mergeAdjacent((ArrayNode) ranges));
              epoch.set(session, epoch.number(session) + 1);
              for (String bound : List.of("first_offset", "last_offset")) {
                response
                    .findValues(bound)
                    .forEach(offset -> reader.variable(bound).set(session, offset.asLong()));
              }
            });
  }

  /** A broker is free to split a range of acquired records. */
  private static void mergeAdjacent(ArrayNode ranges) {
    for (int i = ranges.size() - 1; i > 0; i--) {
      ObjectNode before = (ObjectNode) ranges.get(i - 1);
      JsonNode range = ranges.get(i);
      if (before.get("last_offset").asLong() + 1 == range.get("first_offset").asLong()
          && before.get("delivery_count").equals(range.get("delivery_count"))) {
        before.set("last_offset", ranges.remove(i).get("last_offset"));
      }
    }
  }

  /** Whether a request has two acknowledgements, or one that starts before the acquired records. */
  static boolean mayOverlap(Operation request) {
    List<Object> starts = request.values("first_offset").toList();
    return starts.size() > 1 || starts.toString().contains("-1");
  }
}
