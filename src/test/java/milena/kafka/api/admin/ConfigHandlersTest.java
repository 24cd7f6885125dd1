package milena.kafka.api.admin;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.TestKitJunitResource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.metadata.BrokerEvent;
import milena.metadata.ClusterEvent;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ConfigHandlersTest extends JUnitSuite {
  @ClassRule public static final TestKitJunitResource KIT = new TestKitJunitResource();

  private static final int SET = 0;
  private static final int DELETE = 1;
  private static final int APPEND = 2;
  private static final int SUBTRACT = 3;

  private final AdminFixture admin =
      new AdminFixture(KIT.testKit(), "log.retention.hours=2", "my.own=secret");

  @Before
  public void addWords() {
    PartitionImage partition =
        new PartitionImage(List.of(1), List.of(new Uuid(7, 1001)), List.of(1), List.of(), 1, 0, 0);
    admin.images.apply(new TopicEvent.TopicCreated(new Uuid(3, 3), "words", List.of(partition)));
  }

  @Test
  public void describesATopicWithItsSourcesInEveryVersion() {
    for (int version = 1; version <= 4; version++) {
      Map<String, DescribeConfigsResourceResult> configs =
          entries(describe(version, Type.TOPIC, "words"));
      assertEquals(37, configs.size());
      DescribeConfigsResourceResult retention = configs.get("retention.ms");
      assertEquals("7200000", retention.value());
      // The broker has it in hours, which kafka-topics doesn't list among a topic's settings.
      assertEquals(5, retention.configSource());
      assertEquals(List.of(), synonyms(retention));
      assertFalse(retention.readOnly());
      assertEquals(version < 3 ? 0 : 5, retention.configType());
      assertEquals(version < 3, retention.documentation().isEmpty());
      DescribeConfigsResourceResult policy = configs.get("cleanup.policy");
      assertEquals(List.of("log.cleanup.policy=delete of 5"), synonyms(policy));
    }
  }

  @Test
  public void aTopicsSettingOverridesTheBrokers() {
    changed(Type.BROKER, "", "log.retention.ms", SET, "3000", Errors.NONE);
    assertEquals("3000", value(Type.TOPIC, "words", "retention.ms"));
    changed(Type.BROKER, "1", "log.retention.ms", SET, "2000", Errors.NONE);
    assertEquals("2000", value(Type.TOPIC, "words", "retention.ms"));
    changed(Type.TOPIC, "words", "retention.ms", SET, "1000", Errors.NONE);
    DescribeConfigsResourceResult retention =
        entries(describe(4, Type.TOPIC, "words")).get("retention.ms");
    assertEquals(
        List.of(
            "retention.ms=1000 of 1",
            "log.retention.ms=2000 of 2",
            "log.retention.ms=3000 of 3",
            "log.retention.hours=2 of 4",
            "log.retention.hours=168 of 5"),
        synonyms(retention));
    changed(Type.TOPIC, "words", "retention.ms", DELETE, null, Errors.NONE);
    assertEquals("2000", value(Type.TOPIC, "words", "retention.ms"));
  }

  @Test
  public void describesThisBroker() {
    Map<String, DescribeConfigsResourceResult> configs = entries(describe(4, Type.BROKER, "1"));
    assertEquals("2", configs.get("log.retention.hours").value());
    assertTrue(configs.get("log.retention.hours").readOnly());
    assertNull(configs.get("log.retention.ms").value());
    assertFalse(configs.get("log.retention.ms").readOnly());
    assertTrue(configs.get("ssl.key.password").isSensitive());
    assertTrue(configs.get("my.own").isSensitive());
    assertNull(configs.get("my.own").value());
    assertFalse(configs.containsKey("unstable.api.versions.enable"));
    assertEquals(List.of(), describe(4, Type.BROKER, "").configs());
    changed(Type.BROKER, "", "max.connections", SET, "9", Errors.NONE);
    assertEquals(1, describe(4, Type.BROKER, "").configs().size());
    assertEquals("9", value(Type.BROKER, "1", "max.connections"));
  }

  /** Tools look up the names, so each must be Kafka's or one from the configuration file. */
  @Test
  public void describesOnlyKafkasSettingNames() {
    assertEquals(
        List.of(),
        entries(describe(4, Type.BROKER, "1")).keySet().stream()
            .filter(name -> name.startsWith("milena."))
            .toList());
  }

  @Test
  public void listSettingsHaveDistinctEntries() {
    changed(Type.TOPIC, "words", "cleanup.policy", SET, "compact,compact", Errors.NONE);
    assertEquals("compact", value(Type.TOPIC, "words", "cleanup.policy"));
    changed(Type.TOPIC, "words", "cleanup.policy", SET, "delete, compact", Errors.NONE);
    changed(Type.TOPIC, "words", "cleanup.policy", APPEND, "compact", Errors.NONE);
    assertEquals("delete,compact", value(Type.TOPIC, "words", "cleanup.policy"));
  }

  /** Older versions stored values that exceed the protocol's limit. */
  @Test
  public void describesOverlongValues() {
    String name = "leader.replication.throttled.replicas";
    String pairs =
        IntStream.range(0, 10_000).mapToObj(i -> i + ":1").collect(Collectors.joining(","));
    admin.images.apply(
        new ClusterEvent.ConfigsReplaced(
            new ConfigResource(Type.TOPIC, "words"), Map.of(name, pairs)));
    changed(Type.TOPIC, "words", "retention.ms", SET, "5", Errors.NONE);
    assertEquals("5", value(Type.TOPIC, "words", "retention.ms"));
    changed(Type.TOPIC, "words", name, APPEND, "0:2", Errors.INVALID_CONFIG);
  }

  @Test
  public void describesOnlyRequestedSettings() {
    DescribeConfigsRequestData request = new DescribeConfigsRequestData();
    request
        .resources()
        .add(
            new DescribeConfigsResource()
                .setResourceType(Type.TOPIC.id())
                .setResourceName("words")
                .setConfigurationKeys(List.of("segment.bytes", "nonsense")));
    DescribeConfigsResponseData response = admin.call(4, request);
    List<DescribeConfigsResourceResult> configs = response.results().get(0).configs();
    assertEquals(1, configs.size());
    assertEquals("segment.bytes", configs.get(0).name());
    assertEquals(List.of(), configs.get(0).synonyms());
  }

  @Test
  public void rejectsToDescribeMissingResources() {
    rejected(Type.TOPIC, "never", Errors.UNKNOWN_TOPIC_OR_PARTITION);
    rejected(Type.TOPIC, "a/b", Errors.INVALID_TOPIC_EXCEPTION);
    rejected(Type.BROKER, "2", Errors.INVALID_REQUEST);
    rejected(Type.BROKER, "one", Errors.INVALID_REQUEST);
    rejected(Type.BROKER_LOGGER, "", Errors.INVALID_REQUEST);
    rejected(Type.GROUP, "", Errors.INVALID_REQUEST);
    rejected(Type.UNKNOWN, "x", Errors.INVALID_REQUEST);
  }

  @Test
  public void changesListsByTheirEntries() {
    changed(Type.TOPIC, "words", "cleanup.policy", APPEND, "compact", Errors.NONE);
    assertEquals("delete,compact", value(Type.TOPIC, "words", "cleanup.policy"));
    changed(Type.TOPIC, "words", "cleanup.policy", SUBTRACT, "delete", Errors.NONE);
    assertEquals("compact", value(Type.TOPIC, "words", "cleanup.policy"));
    changed(Type.TOPIC, "words", "retention.ms", APPEND, "1", Errors.INVALID_CONFIG);
  }

  @Test
  public void rejectsInvalidChanges() {
    changed(Type.TOPIC, "words", "retention.ms", SET, "soon", Errors.INVALID_CONFIG);
    changed(Type.TOPIC, "words", "nonsense", SET, "1", Errors.INVALID_CONFIG);
    changed(Type.TOPIC, "words", "remote.storage.enable", SET, "true", Errors.INVALID_CONFIG);
    changed(Type.TOPIC, "words", "min.compaction.lag.ms", SET, "-1", Errors.INVALID_CONFIG);
    changed(Type.TOPIC, "words", "retention.ms", SET, null, Errors.INVALID_REQUEST);
    changed(Type.TOPIC, "words", "retention.ms", 9, "1", Errors.INVALID_REQUEST);
    changed(Type.TOPIC, "never", "retention.ms", SET, "1", Errors.UNKNOWN_TOPIC_OR_PARTITION);
    changed(Type.TOPIC, "", "retention.ms", SET, "1", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "2", "log.retention.ms", SET, "1", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "1", "log.retention.hours", SET, "1", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "1", "log.retention.ms", SET, "0", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "1", "max.connections", SET, "-5", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "", "max.connections.per.ip", SET, "0", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "1", "listeners", SET, "x", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "1", "min.insync.replicas", SET, "2", Errors.INVALID_CONFIG);
    changed(Type.BROKER, "", "listeners", SET, "PLAINTEXT://:1", Errors.INVALID_REQUEST);
    changed(Type.BROKER, "1", "ssl.keystore.type", SET, "PEM", Errors.INVALID_REQUEST);
    changed(Type.GROUP, "", "consumer.session.timeout.ms", SET, "50000", Errors.INVALID_REQUEST);
    changed(Type.GROUP, "g", "consumer.session.timeout.ms", SET, "1", Errors.INVALID_CONFIG);
    changed(Type.GROUP, "g", "session.timeout.ms", SET, "50000", Errors.INVALID_CONFIG);
    changed(Type.BROKER, "1", "nobody.knows.it", SET, "1", Errors.NONE);
  }

  @Test
  public void aGroupHasSettingsOfItsOwn() {
    assertEquals("45000", value(Type.GROUP, "g", "consumer.session.timeout.ms"));
    changed(Type.GROUP, "g", "consumer.session.timeout.ms", SET, "50000", Errors.NONE);
    assertEquals("50000", value(Type.GROUP, "g", "consumer.session.timeout.ms"));
    assertEquals("45000", value(Type.GROUP, "other", "consumer.session.timeout.ms"));
  }

  @Test
  public void keepsSubscriptionsToClientsMetrics() {
    changed(Type.CLIENT_METRICS, "m", "metrics", SET, "a.,b.", Errors.NONE);
    changed(Type.CLIENT_METRICS, "m", "match", APPEND, "client_id=x.*", Errors.NONE);
    assertEquals("a.,b.", value(Type.CLIENT_METRICS, "m", "metrics"));
    assertEquals("client_id=x.*", value(Type.CLIENT_METRICS, "m", "match"));
    assertEquals("300000", value(Type.CLIENT_METRICS, "m", "interval.ms"));
    for (int version = 0; version <= 1; version++) {
      ListConfigResourcesResponseData listed =
          admin.call(version, new ListConfigResourcesRequestData());
      assertTrue(
          listed.configResources().stream()
              .anyMatch(
                  each ->
                      each.resourceType() == Type.CLIENT_METRICS.id()
                          && each.resourceName().equals("m")));
    }
    changed(Type.CLIENT_METRICS, "m", "interval.ms", SET, "99", Errors.INVALID_REQUEST);
    changed(Type.CLIENT_METRICS, "m", "interval.ms", SET, "soon", Errors.INVALID_CONFIG);
    changed(Type.CLIENT_METRICS, "m", "match", SET, "client=x", Errors.INVALID_CONFIG);
    changed(Type.CLIENT_METRICS, "m", "match", SET, "client_id=(", Errors.INVALID_CONFIG);
    changed(Type.CLIENT_METRICS, "m", "retention.ms", SET, "1", Errors.INVALID_REQUEST);
  }

  @Test
  public void listsTheGroupsThatHaveSettings() {
    changed(Type.GROUP, "g", "share.auto.offset.reset", SET, "earliest", Errors.NONE);
    assertEquals(List.of("g"), listed(Type.GROUP));
    changed(Type.GROUP, "g", "share.auto.offset.reset", DELETE, null, Errors.NONE);
    assertEquals(List.of(), listed(Type.GROUP));
  }

  @Test
  public void listsFencedBrokers() {
    long epoch = admin.images.current().brokers().get(1).epoch();
    admin.images.apply(new BrokerEvent.BrokerStateChanged(1, epoch, true, false));
    assertTrue(listed(Type.BROKER).contains("1"));
    assertTrue(listed(Type.BROKER_LOGGER).contains("1"));
  }

  private List<String> listed(Type type) {
    ListConfigResourcesResponseData response =
        admin.call(1, new ListConfigResourcesRequestData().setResourceTypes(List.of(type.id())));
    return response.configResources().stream().map(each -> each.resourceName()).toList();
  }

  @Test
  public void validatesWithoutChanging() {
    IncrementalAlterConfigsRequestData request =
        change(Type.TOPIC, "words", "retention.ms", SET, "1").setValidateOnly(true);
    IncrementalAlterConfigsResponseData response = admin.call(1, request);
    assertEquals(Errors.NONE.code(), response.responses().get(0).errorCode());
    assertEquals("7200000", value(Type.TOPIC, "words", "retention.ms"));
  }

  @Test
  public void alterConfigsReplacesAllSettings() {
    changed(Type.TOPIC, "words", "retention.ms", SET, "1", Errors.NONE);
    AlterConfigsRequestData request = new AlterConfigsRequestData();
    AlterConfigsRequestData.AlterConfigsResource resource =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(Type.TOPIC.id())
            .setResourceName("words");
    resource
        .configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName("segment.ms").setValue("5"));
    request.resources().add(resource);
    for (int version = 0; version <= 2; version++) {
      AlterConfigsResponseData response = admin.call(version, request);
      assertEquals(Errors.NONE.code(), response.responses().get(0).errorCode());
      assertEquals(
          Map.of("segment.ms", "5"),
          admin.images.current().config(new ConfigResource(Type.TOPIC, "words")));
    }
  }

  @Test
  public void showsAndChangesLogLevels() {
    Map<String, DescribeConfigsResourceResult> loggers =
        entries(describe(4, Type.BROKER_LOGGER, "1"));
    assertEquals("DEBUG", loggers.get("milena").value());
    assertEquals(6, loggers.get("milena").configSource());
    assertFalse(loggers.get("milena").isSensitive());
    changed(Type.BROKER_LOGGER, "1", "milena", SET, "TRACE", Errors.NONE);
    assertEquals("TRACE", admin.logLevels.get("milena"));
    changed(Type.BROKER_LOGGER, "1", "milena", DELETE, null, Errors.NONE);
    assertEquals("INFO", admin.logLevels.get("milena"));
    changed(Type.BROKER_LOGGER, "1", "milena", SET, "LOUD", Errors.INVALID_CONFIG);
    changed(Type.BROKER_LOGGER, "1", "nobody", SET, "INFO", Errors.INVALID_CONFIG);
    changed(Type.BROKER_LOGGER, "1", "root", DELETE, null, Errors.INVALID_REQUEST);
    changed(Type.BROKER_LOGGER, "1", "root", APPEND, "INFO", Errors.INVALID_REQUEST);
    changed(Type.BROKER_LOGGER, "2", "root", SET, "INFO", Errors.INVALID_REQUEST);
  }

  @Test
  public void rejectsDuplicateResources() {
    admin.images.apply(
        new BrokerEvent.BrokerRegistered(AdminFixture.broker(2, false, "PLAINTEXT")));
    IncrementalAlterConfigsRequestData request =
        change(Type.TOPIC, "words", "retention.ms", SET, "1");
    request
        .resources()
        .mustAdd(
            change(Type.BROKER, "1", "max.connections", SET, "7")
                .resources()
                .iterator()
                .next()
                .duplicate());
    AlterConfigsResource twice = request.resources().iterator().next().duplicate();
    request.resources().mustAdd(twice);
    IncrementalAlterConfigsResponseData response = admin.call(1, request);
    assertEquals(
        List.of(Errors.INVALID_REQUEST, Errors.NONE, Errors.INVALID_REQUEST),
        response.responses().stream().map(each -> Errors.forCode(each.errorCode())).toList());
  }

  private void rejected(Type type, String name, Errors error) {
    DescribeConfigsResult result = describe(4, type, name);
    assertEquals(type + " " + name, error, Errors.forCode(result.errorCode()));
    assertEquals(List.of(), result.configs());
  }

  private String value(Type type, String resource, String name) {
    return entries(describe(4, type, resource)).get(name).value();
  }

  private DescribeConfigsResult describe(int version, Type type, String name) {
    DescribeConfigsRequestData request =
        new DescribeConfigsRequestData()
            .setIncludeSynonyms(true)
            .setIncludeDocumentation(version >= 3);
    request
        .resources()
        .add(
            new DescribeConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name)
                .setConfigurationKeys(null));
    DescribeConfigsResponseData response = admin.call(version, request);
    return response.results().get(0);
  }

  private static Map<String, DescribeConfigsResourceResult> entries(DescribeConfigsResult result) {
    assertEquals(result.errorMessage(), Errors.NONE.code(), result.errorCode());
    return result.configs().stream()
        .collect(Collectors.toMap(DescribeConfigsResourceResult::name, Function.identity()));
  }

  private static List<String> synonyms(DescribeConfigsResourceResult entry) {
    return entry.synonyms().stream()
        .map(each -> each.name() + "=" + each.value() + " of " + each.source())
        .toList();
  }

  @Test
  public void rejectsCertificatesThatCannotBeUsed() {
    AdminFixture secure =
        new AdminFixture(
            KIT.testKit(), "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT");
    String setting = "listener.name.plaintext.ssl.keystore.location";
    IncrementalAlterConfigsResponseData response =
        secure.call(1, change(Type.BROKER, "1", setting, SET, "bad"));
    assertEquals(Errors.INVALID_REQUEST.code(), response.responses().get(0).errorCode());
    assertEquals("a bad file", response.responses().get(0).errorMessage());
    response = secure.call(1, change(Type.BROKER, "1", setting, SET, "good"));
    assertEquals(Errors.NONE.code(), response.responses().get(0).errorCode());
  }

  private void changed(
      Type type, String resource, String name, int operation, String value, Errors error) {
    IncrementalAlterConfigsResponseData response =
        admin.call(1, change(type, resource, name, operation, value));
    assertEquals(
        resource + " " + name + " " + response,
        error,
        Errors.forCode(response.responses().get(0).errorCode()));
  }

  private static IncrementalAlterConfigsRequestData change(
      Type type, String resource, String name, int operation, String value) {
    AlterConfigsResource change =
        new AlterConfigsResource().setResourceType(type.id()).setResourceName(resource);
    change
        .configs()
        .add(
            new AlterableConfig()
                .setName(name)
                .setConfigOperation((byte) operation)
                .setValue(value));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(change);
    return request;
  }
}
