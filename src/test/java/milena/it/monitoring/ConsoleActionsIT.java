package milena.it.monitoring;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The console's write actions, through a node that leads none of the partitions involved. */
@Category(Slow.class)
public class ConsoleActionsIT extends JUnitSuite {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final long HOUR_MS = 3_600_000;

  private static MilenaCluster cluster;
  private static Admin admin;
  private static int leader;
  private static String origin;

  @BeforeClass
  public static void start() throws Exception {
    cluster =
        MilenaCluster.builder()
            .nodes(2)
            .config("milena.http.listener", "127.0.0.1:0")
            .config("milena.http.write", "true")
            .config("offsets.topic.num.partitions", "1")
            .config("log.retention.hours", "10")
            .start();
    admin = Admin.create(cluster.clientProperties());
    admin.listConsumerGroupOffsets("billing").all().get();
    String offsets = "__consumer_offsets";
    leader =
        admin
            .describeTopics(List.of(offsets))
            .allTopicNames()
            .get()
            .get(offsets)
            .partitions()
            .get(0)
            .leader()
            .id();
    int other = cluster.nodeIds().stream().filter(id -> id != leader).findAny().orElseThrow();
    origin = "http://127.0.0.1:" + cluster.node(other).httpAddress().orElseThrow().getPort();
  }

  @AfterClass
  public static void stop() {
    admin.close();
    cluster.close();
  }

  @Test
  public void aRecordIsSent() throws Exception {
    create("sent", Map.of());
    create("stamped", Map.of("message.timestamp.type", "LogAppendTime"));
    for (String topic : List.of("sent", "stamped")) {
      JsonNode sent = post(200, "topic/records?name=" + topic, "{'key':'k','value':'tea'}");
      assertEquals(0, sent.path("offset").asInt(-1));
      assertEquals("tea", get("topic/records?name=" + topic).at("/records/0/value/text").asText());
    }
  }

  @Test
  public void aTopicIsCreated() throws Exception {
    post(400, "topics", "{'name':'created','replicas':65537}");
    post(200, "topics", "{'name':'created','partitions':1,'replicas':1}");
    Await.until("the topic exists", () -> admin.listTopics().names().get().contains("created"));
  }

  @Test
  public void offsetsAreReset() throws Exception {
    create("read", Map.of(), 0, 0);
    JsonNode plan = post(200, "group/plan?name=billing", "{'to':'latest','topic':'read'}");
    post(200, "group/reset?name=billing", plan.toString());
    var committed = admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get();
    assertEquals(2, committed.get(new TopicPartition("read", 0)).offset());
  }

  @Test
  public void aResetHasTheSafeguardsOfTheCommandLine() throws Exception {
    create("guarded", Map.of(), 0);
    String start = "{'to':'earliest','topic':'guarded'}";
    assertHas(post(200, "group/plan?name=busy", start).path("warnings"), "busy is new");
    String route = "group/reset?name=busy";
    String move = "{'moves':[{'topic':'guarded','partition':0%s}]}";
    post(400, route, move.formatted(""));
    assertHas(post(200, route, move.formatted(",'to':9")).path("warnings"), "beyond the end");
    Map<String, Object> settings = new HashMap<>(cluster.clientProperties());
    settings.putAll(Map.of("group.id", "busy", "client.id", "worker-7"));
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("guarded"));
      Await.until(
          "it has joined",
          () -> consumer.poll(Duration.ofMillis(50)).isEmpty() && !consumer.assignment().isEmpty());
      assertHas(post(200, "group/plan?name=busy", start).path("warnings"), "worker-7");
      assertHas(post(409, route, move.formatted(",'to':0")).path("error"), "worker-7");
    }
  }

  private static void assertHas(JsonNode field, String words) {
    assertTrue(field.toString(), field.toString().contains(words));
  }

  @Test
  public void aChangeThatDeletesRecordsNeedsConfirmation() throws Exception {
    create("orders", Map.of(), 3, 2, 0);
    String route = "topic/settings?name=orders";
    assertRejected(route, "{'retention.ms':'3600000'}", "up to 2 records of orders expire");
    assertRejected(route, "{'retention.bytes':7}", "the oldest records of orders");
    assertRejected(route, "{'cleanup.policy':'compact'}", "latest record of each key in orders");
    assertEquals(
        List.of(), get(route).findValues("isOwn").stream().filter(JsonNode::asBoolean).toList());

    post(200, route + "&confirm=true", "{'retention.ms':'3600000'}");
    awaitSetting(route, "retention.ms", "3600000");
  }

  @Test
  public void harmlessAndInvalidChangesNeedNoConfirmation() throws Exception {
    create("young", Map.of(), 1);
    post(200, "topic/settings?name=young", "{'retention.ms':'7200000','retention.bytes':100000}");
    post(200, "topic/settings?name=young", "{'retention.ms':null,'max.message.bytes':5000}");
    post(400, "topic/settings?name=young", "{'retention.ms':'soon'}");
    post(400, "topic/settings?name=young", "{'retention.bytes':'7d'}");
    post(409, "topic/settings?name=young", "{'retention.ms':'30m'}");
    post(200, "topic/settings?name=young", "{'retention.ms':'7d'}");
    awaitSetting("topic/settings?name=young", "retention.ms", "604800000");
    post(400, "topic/settings?name=young", "{'cleanup.policy':['compact']}");
    post(404, "topic/settings?name=missing", "{'retention.ms':'7'}");
    create("empty", Map.of());
    post(
        200, "topic/settings?name=empty", "{'retention.ms':'7','cleanup.policy':'compact,delete'}");
  }

  /** DescribeConfigs omits log.retention.hours from the synonyms of a topic's retention.ms. */
  @Test
  public void aResetIsPreviewedWithTheBrokersRetentionHours() throws Exception {
    create("archive", Map.of("retention.ms", "-1"), 11, 9);
    String effect = "With retention.ms=36000000, up to 1 records of archive expire at once.";
    assertRejected("topic/settings?name=archive", "{'retention.ms':null}", effect);
    String command = "configs unset topic archive retention.ms -b " + cluster.bootstrapServers();
    StockTool unset = ToolProcess.milena("", command.split(" "));
    assertTrue(unset.errors(), unset.errors().contains(effect));
  }

  @Test
  public void aBrokersSettingsArePreviewedForTheTopicsThatInheritThem() throws Exception {
    create("inherits", Map.of(), 8);
    String route = "broker/settings?name=" + leader;
    assertRejected(route, "{'log.retention.ms':'18000000'}", "1 records of inherits expire");
    post(200, route, "{'log.cleaner.backoff.ms':'20000'}");
    awaitSetting(route, "log.cleaner.backoff.ms", "20000");
  }

  /** Creates a topic on the leader, with a record of each age. */
  private static void create(String topic, Map<String, String> settings, int... agesInHours)
      throws Exception {
    NewTopic wanted = new NewTopic(topic, Map.of(0, List.of(leader))).configs(settings);
    admin.createTopics(List.of(wanted)).all().get();
    try (var producer =
        new KafkaProducer<>(
            cluster.clientProperties(), new StringSerializer(), new StringSerializer())) {
      for (int hours : agesInHours) {
        long timestampMs = System.currentTimeMillis() - hours * HOUR_MS;
        producer.send(new ProducerRecord<>(topic, 0, timestampMs, "key", "value")).get();
      }
    }
    Await.until(
        "the console reads " + topic, () -> !get("topic/records?name=" + topic).has("error"));
  }

  private static void awaitSetting(String route, String name, String value) {
    Await.until(
        name + " has changed",
        () ->
            get(route).findParents("name").stream()
                .filter(row -> row.path("name").asText().equals(name))
                .anyMatch(row -> row.path("value").asText().equals(value)));
  }

  private static void assertRejected(String route, String change, String effect) throws Exception {
    String effects = post(409, route, change).path("effects").toString();
    assertTrue(effects, effects.contains(effect));
  }

  private static JsonNode get(String route) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(origin + "/api/" + route)).build();
    return new ObjectMapper().readTree(HTTP.send(request, BodyHandlers.ofString()).body());
  }

  private static JsonNode post(int status, String route, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(origin + "/api/" + route))
            .header("Origin", origin)
            .POST(BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    HttpResponse<String> response = HTTP.send(request, BodyHandlers.ofString());
    assertEquals(response.body(), status, response.statusCode());
    return new ObjectMapper().readTree(response.body());
  }
}
