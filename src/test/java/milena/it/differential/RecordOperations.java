package milena.it.differential;

import static milena.it.differential.Messages.fields;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/** Produces, fetches and deletes records, and looks up offsets. */
record RecordOperations(Choices any) {
  static final int MAX_BYTES = 1 << 20;

  static Operation produce(String topic, int partition, Variable batch) {
    var data =
        fields(
            "name",
            topic,
            "topic_id",
            Variable.topicId(topic),
            "partition_data",
            List.of(fields("index", partition, "records", batch)));
    return Operation.of(
            ApiKeys.PRODUCE,
            "acks",
            -1,
            "timeout_ms",
            Operation.TIMEOUT_MS,
            "topic_data",
            List.of(data))
        .to(Variable.leader(topic, partition));
  }

  static Operation fetchAll(String topic, int partition) {
    Variable start =
        new Variable(
            "log start offset",
            session -> {
              var earliest =
                  fields("partition_index", partition, "current_leader_epoch", -1, "timestamp", -2);
              return session
                  .call(
                      Operation.of(
                              ApiKeys.LIST_OFFSETS,
                              "replica_id",
                              -1,
                              "topics",
                              List.of(fields("name", topic, "partitions", List.of(earliest))))
                          .to(Variable.leader(topic, partition)))
                  .findPath("offset")
                  .asLong();
            });
    return Operation.of(
            ApiKeys.FETCH,
            "max_bytes",
            MAX_BYTES,
            "session_epoch",
            -1,
            "topics",
            List.of(fetchTopic(topic, List.of(position(partition, start, -1, MAX_BYTES)))))
        .to(Variable.leader(topic, partition));
  }

  Operation produce() {
    var topics =
        any.topics(
            name ->
                fields(
                    "name",
                    name,
                    "topic_id",
                    Variable.topicId(name),
                    "partition_data",
                    any.partitions(
                        index -> fields("index", index, "records", new Batches(any).next()))));
    return any.request(
            ApiKeys.PRODUCE,
            "acks",
            any.usually(any.oneOf(-1, 1), 2, -2),
            "timeout_ms",
            Operation.TIMEOUT_MS,
            "topic_data",
            topics)
        .to(any.leader());
  }

  Operation fetch() {
    var topics =
        any.topics(
            name ->
                fetchTopic(
                    name,
                    any.partitions(
                        index ->
                            position(
                                index, offset(), leaderEpoch(), any.usually(MAX_BYTES, 0, 1)))));
    return any.request(
            ApiKeys.FETCH,
            "replica_id",
            -1,
            "max_bytes",
            any.usually(MAX_BYTES, 0, 1),
            "isolation_level",
            any.between(0, 1),
            "session_epoch",
            any.usually(-1, 0, 1),
            "topics",
            topics)
        .to(any.leader())
        .via(
            (session, request) -> {
              Quiescence.awaitFollowers(session, request.values("topic"));
              return session.call(request);
            });
  }

  private static Map<String, Object> fetchTopic(String name, List<?> partitions) {
    return fields("topic", name, "topic_id", Variable.topicId(name), "partitions", partitions);
  }

  private static Map<String, Object> position(
      int partition, Object offset, int leaderEpoch, int maxBytes) {
    return fields(
        "partition",
        partition,
        "fetch_offset",
        offset,
        "current_leader_epoch",
        leaderEpoch,
        "last_fetched_epoch",
        -1,
        "partition_max_bytes",
        maxBytes);
  }

  Operation listOffsets() {
    return listOffsets(
        () -> any.oneOf(any.between(-7, 0), 1000 * any.between(1, 6) + any.between(0, 1)));
  }

  /** For logs with transaction markers, whose timestamps come from the clock. */
  Operation listEndOffsets() {
    return listOffsets(() -> -1);
  }

  private Operation listOffsets(Supplier<Integer> timestamp) {
    var topics =
        any.topics(
            name ->
                fields(
                    "name",
                    name,
                    "partitions",
                    any.partitions(
                        index ->
                            fields(
                                "partition_index",
                                index,
                                "current_leader_epoch",
                                leaderEpoch(),
                                "timestamp",
                                timestamp.get()))));
    return any.request(
            ApiKeys.LIST_OFFSETS,
            "replica_id",
            -1,
            "isolation_level",
            any.between(0, 1),
            "topics",
            topics,
            "timeout_ms",
            Operation.TIMEOUT_MS)
        .to(any.leader());
  }

  Operation endOfEpoch() {
    var topics =
        any.topics(
            name ->
                fields(
                    "topic",
                    name,
                    "partitions",
                    any.partitions(
                        index ->
                            fields(
                                "partition",
                                index,
                                "current_leader_epoch",
                                leaderEpoch(),
                                "leader_epoch",
                                any.between(-1, 2)))));
    return any.request(ApiKeys.OFFSET_FOR_LEADER_EPOCH, "replica_id", -1, "topics", topics)
        .to(any.leader());
  }

  Operation delete() {
    var topics =
        any.topics(
            name ->
                fields(
                    "name",
                    name,
                    "partitions",
                    any.partitions(index -> fields("partition_index", index, "offset", offset()))));
    return any.request(ApiKeys.DELETE_RECORDS, "topics", topics, "timeout_ms", Operation.TIMEOUT_MS)
        .to(any.leader());
  }

  private int offset() {
    return any.usually(any.oneOf(0, any.between(0, 5)), -1, -2, 1000);
  }

  private int leaderEpoch() {
    return any.usually(-1, 0, 0, 1, 99, -2);
  }
}
