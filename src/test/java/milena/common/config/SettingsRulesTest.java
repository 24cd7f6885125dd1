package milena.common.config;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.common.Outcome;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Changes of settings at run time, and stored settings that are invalid. */
public class SettingsRulesTest extends JUnitSuite {
  private static final ConfigResource CLUSTER = new ConfigResource(Type.BROKER, "");
  private static final ConfigResource SELF = new ConfigResource(Type.BROKER, "1");
  private static final ConfigResource OTHER = new ConfigResource(Type.BROKER, "2");
  private static final ConfigResource TOPIC = new ConfigResource(Type.TOPIC, "t");

  private final Map<ConfigResource, Map<String, String>> stored = new HashMap<>();

  private static BrokerConfig node(String... given) {
    Map<String, String> settings = new HashMap<>();
    settings.put("process.roles", "broker,controller");
    settings.put("node.id", "1");
    settings.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("controller.quorum.voters", "1@localhost:9093");
    settings.putAll(pairs(given));
    return BrokerConfig.parse(settings).config();
  }

  private static Map<String, String> pairs(String... words) {
    Map<String, String> pairs = new HashMap<>();
    for (int i = 0; i < words.length; i += 2) {
      pairs.put(words[i], words[i + 1]);
    }
    return pairs;
  }

  private Outcome change(BrokerConfig node, ConfigResource resource, String... settings) {
    return new SettingsRules(node)
        .validate(resource, pairs(settings), each -> stored.getOrDefault(each, Map.of()));
  }

  private void rejects(Errors error, String word, ConfigResource resource, String... settings) {
    Outcome outcome = change(node(), resource, settings);
    assertEquals(String.join("=", settings), error, outcome.toError());
    assertTrue(outcome.message(), outcome.message().contains(word));
  }

  private void takes(ConfigResource resource, String... settings) {
    Outcome outcome = change(node(), resource, settings);
    assertEquals(
        String.join("=", settings) + ": " + outcome.message(), Errors.NONE, outcome.toError());
  }

  @Test
  public void rejectsSettingsThatBlockAllClients() {
    rejects(
        Errors.INVALID_REQUEST, "no client could connect", CLUSTER, "max.connections.per.ip", "0");
    rejects(Errors.INVALID_REQUEST, "no client could connect", SELF, "max.connections.per.ip", "0");
    rejects(Errors.INVALID_REQUEST, "no client could connect", CLUSTER, "max.connections", "0");
    rejects(
        Errors.INVALID_REQUEST,
        "no client could connect",
        CLUSTER,
        "max.connection.creation.rate",
        "0");
    rejects(
        Errors.INVALID_REQUEST,
        "no client could connect",
        CLUSTER,
        "listener.name.plaintext.max.connections",
        "0");
    takes(
        CLUSTER, "max.connections.per.ip", "0", "max.connections.per.ip.overrides", "127.0.0.1:9");
  }

  /** A limit of 0 needs an override, in whatever layer they are set. */
  @Test
  public void rulesApplyToAllLayersTogether() {
    stored.put(SELF, Map.of("max.connections.per.ip", "0"));
    stored.put(CLUSTER, Map.of("max.connections.per.ip.overrides", "127.0.0.1:9"));
    rejects(Errors.INVALID_REQUEST, "no client could connect", CLUSTER);
    BrokerConfig closed =
        node("max.connections.per.ip", "0", "max.connections.per.ip.overrides", "127.0.0.1:9");
    stored.clear();
    Outcome outcome = change(closed, CLUSTER, "max.connections.per.ip.overrides", "");
    assertEquals(Errors.INVALID_REQUEST, outcome.toError());
    stored.put(CLUSTER, Map.of("log.cleaner.max.compaction.lag.ms", "5"));
    rejects(
        Errors.INVALID_CONFIG, "min.compaction.lag.ms (6)", TOPIC, "min.compaction.lag.ms", "6");
  }

  @Test
  public void rejectsInvalidListeners() {
    rejects(Errors.INVALID_REQUEST, "'x' is not NAME://host:port", SELF, "listeners", "x");
    rejects(Errors.INVALID_REQUEST, "without a value", SELF, "listeners", "");
    rejects(
        Errors.INVALID_REQUEST,
        "there is no security protocol for listener EXTRA",
        SELF,
        "listeners",
        "PLAINTEXT://:9092,CONTROLLER://:9093,EXTRA://:9094");
    takes(
        SELF,
        "listeners",
        "PLAINTEXT://:9092,CONTROLLER://:9093,EXTRA://:9094",
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT");
  }

  @Test
  public void threadsChangeByAFactorOfTwo() {
    rejects(
        Errors.INVALID_REQUEST, "too large a change", CLUSTER, "num.network.threads", "1000000");
    rejects(Errors.INVALID_REQUEST, "too large a change", SELF, "num.io.threads", "3");
    rejects(Errors.INVALID_REQUEST, "too large a change", SELF, "log.cleaner.threads", "0");
    takes(CLUSTER, "num.network.threads", "6");
    takes(SELF, "num.io.threads", "4");
  }

  @Test
  public void rejectsPerBrokerSettingsThatTheControllerIgnores() {
    rejects(Errors.INVALID_CONFIG, "on one broker", SELF, "min.insync.replicas", "2");
    rejects(
        Errors.INVALID_CONFIG, "on one broker", OTHER, "unclean.leader.election.enable", "true");
    takes(CLUSTER, "min.insync.replicas", "2", "unclean.leader.election.enable", "true");
  }

  @Test
  public void rejectsValuesTooLongForResponses() {
    String long32Kib = "0:1,".repeat(8191) + "0:1";
    takes(TOPIC, "leader.replication.throttled.replicas", long32Kib);
    rejects(
        Errors.INVALID_CONFIG,
        "longer than 32767",
        TOPIC,
        "leader.replication.throttled.replicas",
        long32Kib + ",0:2");
    rejects(Errors.INVALID_CONFIG, "longer", CLUSTER, "my.own", "x".repeat(32768));
  }

  @Test
  public void settingsHaveScopes() {
    rejects(Errors.INVALID_REQUEST, "dynamically: [node.id]", SELF, "node.id", "2");
    rejects(Errors.INVALID_REQUEST, "for one broker id", CLUSTER, "listeners", "PLAINTEXT://:1");
    rejects(Errors.INVALID_REQUEST, "for one listener", CLUSTER, "ssl.protocol", "TLS");
    rejects(
        Errors.INVALID_REQUEST,
        "for one broker id",
        CLUSTER,
        "listener.name.plaintext.ssl.protocol",
        "TLS");
    takes(SELF, "listener.name.plaintext.ssl.protocol", "TLS");
    takes(SELF, "nobody.knows.it", "1");
    // Only the other broker's file decides this.
    takes(OTHER, "max.connections.per.ip", "0");
  }

  /** Answers show all values but secrets, and users who change settings must not read files. */
  @Test
  public void onlySecretsCanReferToValuesElsewhere() {
    String reference = "${file:/etc/milena/passwords:a}";
    takes(SELF, "listener.name.plaintext.ssl.keystore.password", reference);
    rejects(Errors.INVALID_REQUEST, "only passwords", SELF, "num.io.threads", reference);
    rejects(
        Errors.INVALID_REQUEST,
        "only passwords",
        SELF,
        "listener.name.plaintext.ssl.keystore.location",
        reference);
    for (String name : List.of("config.providers", "config.providers.file.class")) {
      rejects(Errors.INVALID_REQUEST, "dynamically: [" + name + "]", SELF, name, "file");
    }
  }

  /** Older versions stored such settings. They must neither block clients nor other changes. */
  @Test
  public void invalidStoredSettingsAreIgnored() {
    Map<String, String> ofCluster =
        pairs("max.connections.per.ip", "0", "max.connections", "0", "log.retention.ms", "5");
    Map<String, String> ofBroker = pairs("min.insync.replicas", "3", "listeners", "x");
    BrokerConfig.Parsed now = node().withDynamic(ofCluster, ofBroker);
    assertEquals(Integer.MAX_VALUE, now.config().network().connections().max());
    assertEquals(Integer.MAX_VALUE, now.config().network().connections().maxPerIp());
    assertEquals(1, now.config().logConfig(Map.of()).minInSyncReplicas());
    assertEquals(5, now.config().logConfig(Map.of()).retention().ms());
    assertEquals(node().listeners(), now.config().listeners());
    assertEquals(4, now.ignored().size());
    assertTrue(
        now.warnings().toString(),
        now.warnings().stream()
            .anyMatch(
                w ->
                    w.startsWith(
                        "max.connections.per.ip was changed at run time and is ignored: can be 0")));
    stored.put(CLUSTER, ofCluster);
    stored.put(SELF, ofBroker);
    Map<String, String> more = new HashMap<>(ofCluster);
    more.put("log.retention.ms", "6");
    Outcome outcome = new SettingsRules(node()).validate(CLUSTER, more, each -> stored.get(each));
    assertEquals(outcome.message(), Errors.NONE, outcome.toError());
  }

  @Test
  public void groupsHaveTextsListsAndTruthValues() {
    ConfigResource group = new ConfigResource(Type.GROUP, "g");
    rejects(Errors.INVALID_CONFIG, "__", group, GroupDefaults.DEAD_LETTER_TOPIC, "__x");
    rejects(Errors.INVALID_CONFIG, "true", group, GroupDefaults.DEAD_LETTER_COPIES, "yes");
    rejects(Errors.INVALID_CONFIG, "twice", group, GroupDefaults.STREAMS_TAGS, "zone, zone");
    rejects(Errors.INVALID_CONFIG, "at most 20", group, "streams.num.warmup.replicas", "21");
    takes(group, GroupDefaults.DEAD_LETTER_TOPIC, "missing", GroupDefaults.STREAMS_TAGS, "a,b");
    stored.put(group, pairs("of.a.later.release", "1"));
    takes(group, "of.a.later.release", "1", GroupDefaults.DEAD_LETTER_COPIES, "true");

    GroupDefaults defaults =
        node("group." + GroupDefaults.STREAMS_TAGS, "zone").groups().defaults();
    assertEquals(List.of("zone"), defaults.list(GroupDefaults.STREAMS_TAGS, Map.of()));
    assertEquals(
        List.of(),
        defaults.list(GroupDefaults.STREAMS_TAGS, pairs(GroupDefaults.STREAMS_TAGS, "")));
  }

  @Test
  public void aGroupMayDeliverAsOftenAsTheBrokersBoundAllows() {
    ConfigResource group = new ConfigResource(Type.GROUP, "g");
    rejects(Errors.INVALID_CONFIG, "at most 10", group, "share.delivery.count.limit", "20");
    BrokerConfig generous = node("group.share.max.delivery.count.limit", "25");
    assertTrue(change(generous, group, "share.delivery.count.limit", "20").ok());
  }

  @Test
  public void knowsListsAndDefaults() {
    SettingsRules rules = new SettingsRules(node("log.cleanup.policy", "compact"));
    assertTrue(rules.isList(Type.TOPIC, "cleanup.policy"));
    assertEquals(false, rules.isList(Type.TOPIC, "retention.ms"));
    assertEquals(false, rules.isList(Type.TOPIC, "nonsense"));
    assertEquals("compact", rules.defaultValue(Type.TOPIC, "cleanup.policy"));
    assertEquals("delete", rules.defaultValue(Type.BROKER, "log.cleanup.policy"));
  }

  @Test
  public void rejectsSettingsThatContradictADelay() {
    String delay = DeliveryDelay.SETTING;
    rejects(
        Errors.INVALID_CONFIG,
        "can't be compacted",
        TOPIC,
        delay,
        "1000",
        "cleanup.policy",
        "compact,delete");
    rejects(
        Errors.INVALID_CONFIG, "must be larger than", TOPIC, delay, "1000", "retention.ms", "1000");
    rejects(Errors.INVALID_CONFIG, "retention.ms (604800000)", TOPIC, delay, "700000000");
    rejects(
        Errors.INVALID_CONFIG,
        "LogAppendTime",
        TOPIC,
        delay,
        "1000",
        "message.timestamp.type",
        "CreateTime");
    rejects(
        Errors.INVALID_CONFIG,
        "internal topic",
        new ConfigResource(Type.TOPIC, "_schemas"),
        delay,
        "1");
    rejects(Errors.INVALID_CONFIG, "at least 0", TOPIC, delay, "-1");
    takes(TOPIC, delay, "700000000", "retention.ms", "-1");
    takes(TOPIC, delay, "0", "cleanup.policy", "compact");
  }

  @Test
  public void aDelayedTopicIgnoresADefaultThatTurnsCompactionOn() {
    LogConfig config =
        LogConfig.of(
            Map.of(DeliveryDelay.SETTING, "1000"), node("log.cleanup.policy", "compact").layers());

    assertFalse(config.compaction().enabled());
    assertEquals(TimestampType.LOG_APPEND_TIME, config.batches().timestampType());
  }

  @Test
  public void aDelayedTopicsRetentionNeverFallsWhenItsSettingRises() {
    Map<String, String> own = Map.of(DeliveryDelay.SETTING, "20000");
    assertEquals(
        List.of(40_000L, 40_000L, 40_000L, 40_001L, -1L),
        Stream.of("5000", "20000", "20001", "40001", "-1")
            .map(ms -> LogConfig.of(own, node("log.retention.ms", ms).layers()).retention().ms())
            .toList());

    stored.put(CLUSTER, Map.of("log.retention.ms", "5000"));
    stored.put(TOPIC, own);
    takes(TOPIC, DeliveryDelay.SETTING, "20000", "max.message.bytes", "1000");
  }

  @Test
  public void aCopyOfADelayedTopicIsValidWhateverTheSourceInherits() {
    for (String policy : List.of("compact", "compact,delete", "delete")) {
      Map<String, String> copied =
          DeliveryDelay.inEffect(
              pairs(
                  DeliveryDelay.SETTING,
                  "20000",
                  "retention.ms",
                  "5000",
                  "cleanup.policy",
                  policy));

      assertTrue(policy, new SettingsRules(node()).validate(TOPIC, copied, any -> Map.of()).ok());
      assertEquals(
          new LogConfig.Retention(policy.contains("delete"), -1, 40_000),
          LogConfig.of(copied, node().layers()).retention());
    }
  }

  @Test
  public void theClusterLimitsAReleaseBackoff() {
    ConfigResource group = new ConfigResource(Type.GROUP, "g");
    rejects(Errors.INVALID_CONFIG, "at most 60000", group, GroupDefaults.BACKOFF_MAX_MS, "60001");
    rejects(
        Errors.INVALID_CONFIG,
        "must not be greater",
        group,
        GroupDefaults.BACKOFF_MODE,
        "exponential",
        GroupDefaults.BACKOFF_MAX_MS,
        "1000");

    stored.put(CLUSTER, Map.of(GroupDefaults.BACKOFF_LIMIT_MS, "90000"));
    takes(group, GroupDefaults.BACKOFF_MS, "90000");
  }
}
