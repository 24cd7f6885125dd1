package milena.it.differential;

import static milena.it.differential.Messages.fields;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates, changes, describes and deletes topics. */
record TopicOperations(Choices any) {
  /** Creates topics on all brokers. Partition n is led by broker n + 1. */
  static Operation create(Map<String, Integer> partitionCounts, int nodes) {
    IntFunction<Object> assignment =
        index ->
            fields(
                "partition_index",
                index,
                "broker_ids",
                IntStream.range(index, index + nodes).mapToObj(i -> i % nodes + 1).toList());
    var topics =
        partitionCounts.keySet().stream()
            .sorted()
            .map(
                name ->
                    fields(
                        "name",
                        name,
                        "num_partitions",
                        -1,
                        "replication_factor",
                        -1,
                        "assignments",
                        IntStream.range(0, partitionCounts.get(name))
                            .mapToObj(assignment)
                            .toList()))
            .toList();
    return Operation.of(
        ApiKeys.CREATE_TOPICS, "topics", topics, "timeout_ms", Operation.TIMEOUT_MS);
  }

  Operation create() {
    boolean assigned = !any.oneIn(3);
    var topics =
        any.each(
            () ->
                any.usually(
                    any.oneOf("~c", "~d.e", "~d_e", any.topic()), ".", "..", "x".repeat(250)),
            name -> newTopic(name, assigned));
    return timed(ApiKeys.CREATE_TOPICS, "topics", topics, "validate_only", validateOnly(assigned));
  }

  private Map<String, Object> newTopic(String name, boolean assigned) {
    int replicas = any.between(1, any.nodes());
    var assignments =
        IntStream.range(0, assigned ? any.between(1, 2) : 0)
            .mapToObj(
                index ->
                    fields(
                        "partition_index",
                        any.usually(index, 0, 5, -1),
                        "broker_ids",
                        any.replicas(any.usually(replicas, 1))))
            .toList();
    return fields(
        "name",
        name,
        "num_partitions",
        any.usually(assigned ? -1 : 2, -2, -1, 0, 1),
        "replication_factor",
        any.usually(assigned ? -1 : replicas, -2, -1, 0, 4),
        "assignments",
        assignments,
        "configs",
        any.oneIn(3) ? new ConfigOperations(any).topicConfigs() : List.of());
  }

  Operation addPartitions() {
    boolean assigned = any.oneIn(2);
    var topics =
        any.topics(
            name ->
                fields(
                    "name",
                    name,
                    "count",
                    any.usually(any.between(2, 4), -1, 0, 1),
                    "assignments",
                    assigned
                        ? any.some(
                            () -> fields("broker_ids", any.replicas(any.usually(any.nodes(), 1))))
                        : null));
    return timed(
        ApiKeys.CREATE_PARTITIONS, "topics", topics, "validate_only", validateOnly(assigned));
  }

  /** Placement on several brokers is random, so later responses could not be compared. */
  private boolean validateOnly(boolean assigned) {
    return any.oneIn(6) || !assigned && any.nodes() > 1;
  }

  Operation delete() {
    return timed(
        ApiKeys.DELETE_TOPICS,
        "topic_names",
        any.some(any::topic),
        "topics",
        any.topics(this::byNameOrId));
  }

  Operation metadata() {
    Operation request =
        any.request(
            ApiKeys.METADATA,
            "allow_auto_topic_creation",
            any.oneIn(2),
            "include_topic_authorized_operations",
            any.oneIn(2),
            "include_cluster_authorized_operations",
            any.oneIn(2));
    return request.with(
        "topics",
        any.rarelyNull(any.topics(name -> any.oneIn(3) ? byNameOrId(name) : fields("name", name))));
  }

  private Map<String, Object> byNameOrId(String name) {
    Variable id = Variable.topicId(name);
    return any.usually(
        any.oneOf(fields("name", name), fields("topic_id", id)),
        fields("name", name, "topic_id", id),
        fields());
  }

  Operation describePartitions() {
    return any.request(
        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
        "topics",
        any.topics(name -> fields("name", name)),
        "response_partition_limit",
        any.usually(any.oneOf(1, 2, 100), 0, -1),
        "cursor",
        any.oneIn(3)
            ? fields("topic_name", any.topic(), "partition_index", any.partition())
            : null);
  }

  Operation electLeaders() {
    return timed(
        ApiKeys.ELECT_LEADERS,
        "election_type",
        any.usually(any.oneOf(0, 0, 1), 2),
        "topic_partitions",
        any.rarelyNull(any.topics(name -> fields("topic", name, "partitions", any.partitions()))));
  }

  Operation reassign() {
    return timed(
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
        "allow_replication_factor_change",
        !any.oneIn(4),
        "topics",
        any.topics(
            name -> fields("name", name, "partitions", any.partitions(this::targetReplicas))));
  }

  private Map<String, Object> targetReplicas(int index) {
    return fields(
        "partition_index",
        index,
        "replicas",
        any.rarelyNull(any.replicas(any.between(1, any.nodes()))));
  }

  Operation listReassignments() {
    return timed(
        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
        "topics",
        any.rarelyNull(
            any.topics(name -> fields("name", name, "partition_indexes", any.partitions()))));
  }

  private Operation timed(ApiKeys api, Object... namesAndValues) {
    return any.request(api, namesAndValues).with("timeout_ms", Operation.TIMEOUT_MS);
  }
}
