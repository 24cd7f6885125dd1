package milena.it.differential;

import static milena.it.differential.Messages.fields;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;

/** Changes and describes the configs of topics, groups, client metrics and brokers. */
record ConfigOperations(Choices any) {
  static final int TOPIC = 2;
  static final int BROKER = 4;
  static final int CLIENT_METRICS = 16;
  static final int GROUP = 32;
  static final int UNKNOWN_TYPE = 3;

  private static final int SET = 0;
  private static final int DELETE = 1;
  static final int APPEND = 2;
  static final int SUBTRACT = 3;

  /** For each resource type, the names of configs, each followed by some plausible values. */
  private static final Map<Integer, List<String>> CONFIGS =
      Map.of(
          TOPIC,
              List.of(
                  "cleanup.policy compact delete compact,delete delete,delete",
                  "retention.ms -1 86400000",
                  "compression.type gzip producer GZIP",
                  "min.insync.replicas 1 5",
                  "segment.bytes 1048576 1000",
                  "min.cleanable.dirty.ratio 0.25 1 1.5",
                  "min.compaction.lag.ms 10 5000",
                  "max.compaction.lag.ms 100",
                  "preallocate false FALSE",
                  "leader.replication.throttled.replicas * 0:1 0:1,1:2",
                  "compression.gzip.level 1 10",
                  "local.retention.ms -2 1000"),
          BROKER,
              List.of(
                  "log.cleanup.policy compact delete",
                  "message.max.bytes 100000",
                  "log.segment.bytes 1048576 1000",
                  "max.connections 1000",
                  "num.partitions 2",
                  "auto.create.topics.enable true"),
          CLIENT_METRICS,
              List.of("interval.ms 1000 10", "metrics * a,b", "match client_id=a client_id=( a=b"),
          GROUP,
              List.of(
                  "consumer.session.timeout.ms 50000 10",
                  "consumer.heartbeat.interval.ms 5000 60000",
                  "share.auto.offset.reset earliest by_duration:PT1H none",
                  "share.isolation.level read_committed",
                  "share.delivery.count.limit 3 100",
                  "share.record.lock.duration.ms 20000 1000",
                  "streams.num.standby.replicas 1 5"));

  static Operation set(int type, String resource, String name, String value) {
    return Operation.of(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        "resources",
        List.of(
            fields(
                "resource_type",
                type,
                "resource_name",
                resource,
                "configs",
                List.of(fields("name", name, "value", value)))));
  }

  static boolean editsUntidyList(Operation request) {
    return request
        .values("configs")
        .flatMap(configs -> ((List<?>) configs).stream())
        .anyMatch(
            item ->
                item instanceof Map<?, ?> config
                    && List.<Object>of(APPEND, SUBTRACT)
                        .contains(Objects.requireNonNullElse(config.get("config_operation"), SET))
                    && String.valueOf(config.get("value")).matches("| .*"));
  }

  List<Map<String, Object>> topicConfigs() {
    return any.some(() -> config(TOPIC));
  }

  /** Sets a config that decides which batches a topic accepts, and how it stores them. */
  Operation restrictRecords() {
    String[] config =
        any.oneOf(
                "cleanup.policy=compact",
                "max.message.bytes=500",
                "compression.type=gzip",
                "compression.type=uncompressed",
                "min.insync.replicas=5",
                "message.timestamp.before.max.ms=1000")
            .split("=");
    return set(TOPIC, any.oneOf("~a", "~b"), config[0], config[1]);
  }

  Operation replace() {
    return alter(ApiKeys.ALTER_CONFIGS, this::config);
  }

  Operation alter() {
    return alter(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        type -> {
          Map<String, Object> config = config(type);
          // An unknown operation makes Kafka's controller resign.
          config.put("config_operation", any.oneOf(SET, SET, SET, SET, DELETE, APPEND, SUBTRACT));
          return config;
        });
  }

  private Operation alter(ApiKeys api, IntFunction<Map<String, Object>> config) {
    List<Integer> types = any.some(this::type);
    // Kafka may never respond to a request that repeats a resource.
    var resources = types.stream().map(this::resource).distinct().toList();
    resources.forEach(
        resource ->
            resource.put(
                "configs", any.some(() -> config.apply((int) resource.get("resource_type")))));
    // A broker's configs would outlast the sequence.
    return any.request(
        api, "resources", resources, "validate_only", any.oneIn(6) || types.contains(BROKER));
  }

  Operation describe() {
    var resources =
        any.each(
            this::type,
            type -> {
              List<Object> keys = List.of(config(type).get("name"), config(type).get("name"));
              Map<String, Object> resource = resource(type);
              resource.put(
                  "configuration_keys", type == BROKER ? keys : any.usually(keys, null, List.of()));
              return resource;
            });
    return any.request(
        ApiKeys.DESCRIBE_CONFIGS, "resources", resources, "include_synonyms", any.oneIn(2));
  }

  Operation listResources() {
    return any.request(ApiKeys.LIST_CONFIG_RESOURCES, "resource_types", any.some(this::type));
  }

  private int type() {
    return any.usually(
        any.oneOf(TOPIC, TOPIC, TOPIC, GROUP, GROUP, CLIENT_METRICS, BROKER), TOPIC, UNKNOWN_TYPE);
  }

  private Map<String, Object> resource(int type) {
    String name =
        switch (type) {
          case TOPIC -> any.topic();
          case BROKER -> any.usually(any.oneOf("", "1"), "9", "x", "-1");
          default -> any.group();
        };
    return fields("resource_type", type, "resource_name", name);
  }

  private Map<String, Object> config(int type) {
    String[] words = any.from(CONFIGS.getOrDefault(type, CONFIGS.get(TOPIC))).split(" ");
    String value = words[any.between(1, words.length - 1)];
    return fields(
        "name",
        any.usually(words[0], "unknown.config"),
        "value",
        any.usually(value, null, "", "x", "-5", "0", " " + value + " "));
  }
}
