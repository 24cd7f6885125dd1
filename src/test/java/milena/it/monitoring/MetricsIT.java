package milena.it.monitoring;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import milena.it.fixture.Await;
import milena.node.MilenaNode;
import milena.testing.PushedMetrics;
import milena.testing.ShownMetrics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A node's metrics match what its clients did. */
public class MetricsIT extends JUnitSuite {
  private static final int RECORDS = 500;
  private static final int RECORD_BYTES = 1000;

  @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();

  private static MilenaNode node;
  private static Map<String, Object> client;

  @BeforeClass
  public static void sendAndReadRecords() throws Exception {
    node =
        MilenaNode.builder()
            .dataDir(FOLDER.getRoot().toPath())
            .config("milena.http.listener", "127.0.0.1:0")
            .config("milena.jmx", "true")
            .config("metric.reporters", PushedMetrics.class.getName())
            .start();
    client =
        Map.of(
            "bootstrap.servers",
            node.bootstrapServers(),
            "auto.offset.reset",
            "earliest",
            "max.request.size",
            10_000_000,
            "group.id",
            "readers");
    try (Admin admin = Admin.create(client)) {
      NewTopic orders = new NewTopic("orders", 3, (short) 1);
      admin.createTopics(List.of(orders, new NewTopic("idle", 2, (short) 1))).all().get();
    }
    try (KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
        KafkaConsumer<byte[], byte[]> consumer =
            new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>("orders", i % 3, null, new byte[RECORD_BYTES]));
      }
      producer.flush();
      assertTrue(rejection(producer) instanceof RecordTooLargeException);
      consumer.subscribe(List.of("orders"));
      for (int read = 0; read < RECORDS; ) {
        read += consumer.poll(Duration.ofSeconds(10)).count();
      }
      consumer.commitSync();
    }
    try (Admin admin = Admin.create(client)) {
      admin
          .alterConsumerGroupOffsets(
              "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(7)))
          .all()
          .get();
    }
  }

  private static Throwable rejection(KafkaProducer<byte[], byte[]> producer)
      throws InterruptedException {
    try {
      producer.send(new ProducerRecord<>("orders", new byte[2_000_000])).get();
      return null;
    } catch (ExecutionException e) {
      return e.getCause();
    }
  }

  @AfterClass
  public static void stop() {
    node.close();
  }

  private static String page(String query) throws Exception {
    URI page = URI.create("http:/" + node.httpAddress().orElseThrow() + "/metrics" + query);
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode());
    return response.body();
  }

  /** The value of this series; 0 if there is none. */
  private static double value(String page, String series) {
    return ShownMetrics.on(page).getOrDefault(series, 0.0);
  }

  @Test
  public void recordsAndBytesAreCountedByTopicAndInAll() throws Exception {
    String page = page("");
    String topics = "kafka_server_brokertopicmetrics_";
    assertEquals(RECORDS, value(page, topics + "messagesin_total{topic=\"orders\"}"), 0);
    double bytes = value(page, topics + "bytesin_total{topic=\"orders\"}");
    assertTrue("" + bytes, bytes > RECORDS * RECORD_BYTES);
    assertEquals(bytes, value(page, topics + "bytesout_total{topic=\"orders\"}"), 0);
    assertEquals(bytes, value(page, "kafka_log_log_size{topic=\"orders\"}"), 0);
    assertTrue(value(page, topics + "bytesrejected_total") > 2_000_000);
    assertTrue(value(page, topics + "messagesin_total") > RECORDS); // and the group's offsets
  }

  @Test
  public void requestsAreCountedByVersionAndError() throws Exception {
    String page = page("");
    String requests = "kafka_network_requestmetrics_";
    double produced = value(page, requests + "totaltimems_count{request=\"Produce\"}");
    String version = ApiKeys.PRODUCE.latestVersion() + "";
    String series = "requests_total{request=\"Produce\",version=\"" + version + "\"}";
    assertEquals(produced, value(page, requests + series), 0);
    String tooLarge = "errors_total{request=\"Produce\",error=\"MESSAGE_TOO_LARGE\"}";
    assertEquals(1, value(page, requests + tooLarge), 0);
    assertTrue(value(page, requests + "totaltimems{request=\"Produce\",quantile=\"0.50\"}") > 0);
    String reads = "requests_total{request=\"FetchConsumer\",version=\"";
    assertTrue(value(page, requests + reads + ApiKeys.FETCH.latestVersion() + "\"}") > 0);
  }

  @Test
  public void partitionsHaveSeriesOnlyForThoseWhoAsk() throws Exception {
    String end = "kafka_log_log_logendoffset";
    assertFalse(page("").contains(end));
    double ends = 0;
    for (int partition = 0; partition < 3; partition++) {
      String series = end + "{topic=\"orders\",partition=\"" + partition + "\"}";
      ends += value(page("?partitions=true"), series);
    }
    assertEquals(RECORDS, ends, 0);
    String idle = page("?topic=idle,none");
    assertTrue(idle.contains(end + "{topic=\"idle\",partition=\"1\"} 0"));
    assertFalse(idle.contains(end + "{topic=\"orders\""));
    assertTrue(value(idle, "kafka_log_log_size{topic=\"orders\"}") > RECORDS * RECORD_BYTES);
  }

  /** Those of Strimzi, Grafana's Kafka integration and Prometheus' Kafka exporter, and our own. */
  @Test
  public void boardsAndAlertsFindTheirMetrics() throws Exception {
    Set<String> requested = new TreeSet<>();
    try (InputStream names = MetricsIT.class.getResourceAsStream("asked-by-boards.txt")) {
      new String(names.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(requested::add);
    }
    Path deploy = Path.of(System.getProperty("basedir", ""), "deploy");
    Pattern name = Pattern.compile("\\b(kafka|jvm|process|milena)_[a-z0-9_]+");
    for (String file : List.of("grafana/milena.json", "prometheus/milena.rules.yml")) {
      name.matcher(Files.readString(deploy.resolve(file)))
          .results()
          .map(MatchResult::group)
          .forEach(requested::add);
    }
    requested.remove("milena_certificate_expiry_timestamp_seconds"); // only for listeners with TLS
    requested.removeIf(each -> each.contains("_deadletterqueue")); // only after a letter
    requested.removeIf(
        each -> each.matches("milena_tier_.*|.*metrics_remote.*")); // only with a store
    requested.removeIf(each -> each.startsWith("milena_mirror_")); // only with a source
    Await.until(
        "boards find what they ask for",
        () -> {
          String page = page("?partitions=true");
          requested.removeIf(
              each -> page.contains("\n" + each + "{") || page.contains("\n" + each + " "));
          return requested.isEmpty();
        });
    assertEquals(1, value(page(""), "kafka_controller_kafkacontroller_activecontrollercount"), 0);
    assertEquals(3, value(page(""), "kafka_server_kafkaserver_brokerstate"), 0);
  }

  @Test
  public void groupsShowTheirLag() throws Exception {
    String labels = "{consumergroup=\"billing\",topic=\"orders\",partition=\"0\"}";
    Await.until(
        "the lag is shown",
        () -> page("?partitions=true").contains("kafka_consumergroup_lag" + labels));
    String page = page("?partitions=true");
    String partition = "{topic=\"orders\",partition=\"0\"}";
    double end = value(page, "kafka_topic_partition_current_offset" + partition);
    assertTrue("" + end, end > 100);
    assertEquals(7, value(page, "kafka_consumergroup_current_offset" + labels), 0);
    assertEquals(end - 7, value(page, "kafka_consumergroup_lag" + labels), 0);
    assertTrue(value(page, "kafka_consumergroup_lag_seconds" + labels) > 0);
    String ofTopic = "{consumergroup=\"billing\",topic=\"orders\"}";
    assertEquals(end - 7, value(page, "kafka_consumergroup_lag_sum" + ofTopic), 0);
    assertEquals(1, value(page, "kafka_brokers"), 0);
  }

  @Test
  public void groupsAreCountedByProtocol() throws Exception {
    String page = page("");
    String groups = "kafka_server_group_coordinator_metrics_";
    assertEquals(2, value(page, groups + "group_count{protocol=\"classic\"}"), 0);
    assertEquals(0, value(page, groups + "consumer_group_count{state=\"Stable\"}"), 0);
    assertEquals(
        2,
        Stream.of("PreparingRebalance", "CompletingRebalance", "Stable", "Dead", "Empty")
            .mapToDouble(
                state -> value(page, groups + "classic_group_count{state=\"" + state + "\"}"))
            .sum(),
        0);
    double offsets = value(page, groups + "offset_count");
    assertTrue(
        "" + offsets, offsets >= 2 && offsets <= value(page, groups + "offset_commit_count"));
    assertEquals(
        offsets, value(page, "kafka_coordinator_group_groupmetadatamanager_numoffsets"), 0);
    assertTrue(value(page, "kafka_server_kafkaserver_linux_disk_syscw") > 0);
    assertTrue(value(page, groups + "offset_commit_count") >= 4);
    assertTrue(value(page, groups + "group_completed_rebalance_count") > 0);
  }

  @Test
  public void stockProducersPushTheirMetrics() throws Exception {
    try (Admin admin = Admin.create(client)) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"),
                  List.of(
                      set("metrics", "org.apache.kafka.producer.request"),
                      set("interval.ms", "100"),
                      set("match", "client_software_name=apache-kafka-java,client_id=shop"))))
          .all()
          .get();
    }
    Map<String, Object> shop = new HashMap<>(client);
    shop.put("client.id", "shop");
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(shop, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(new ProducerRecord<>("pushed", new byte[1])).get();
      String pushed = PushedMetrics.RECEIVED.poll(1, TimeUnit.MINUTES);
      assertTrue(pushed, pushed != null && pushed.startsWith("shop"));
      assertTrue(pushed, pushed.contains("org.apache.kafka.producer.request.latency.avg"));
      String shown = "kafka_producer_request_latency_avg{client_id=\"shop\"";
      Await.until("the page shows it", () -> page("").contains(shown));
    }
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  @Test
  public void jmxHasTheMBeansThatKafkaDocuments() throws Exception {
    String partition = ",topic=orders,partition=2 Value";
    Set<String> missing =
        new TreeSet<>(
            List.of(
                "kafka.log:type=Log,name=LogEndOffset" + partition,
                "kafka.log:type=Log,name=Size,topic=orders Value",
                "kafka.log:type=Log,name=RetentionSizeInPercent" + partition,
                "kafka.cluster:type=Partition,name=UnderMinIsr" + partition,
                "kafka.network:type=RequestChannel,name=RequestQueueSize Value",
                "kafka.network:type=RequestMetrics,name=TotalTimeMs,request=FetchFollower Count",
                "kafka.network:type=SocketServer,name=ExpiredConnectionsKilledCount Value",
                "kafka.server:type=DelayedOperationPurgatory,name=PurgatorySize,delayedOperation=Fetch Value",
                "kafka.controller:type=KafkaController,name=MetadataErrorCount Value",
                "kafka.server:type=BrokerTopicMetrics,name=FetchMessageConversionsPerSec Count",
                "kafka.server:type=app-info version",
                "kafka.server:type=broker-metadata-metrics last-applied-record-offset",
                "kafka.server:type=group-coordinator-metrics offset-commit-rate",
                "kafka.server:type=raft-channel-metrics request-rate",
                "kafka.server:type=socket-server-metrics,listener=PLAINTEXT,networkProcessor=0 connection-creation-rate",
                "kafka.server:type=Produce,client-id=limited byte-rate"));
    try (Admin admin = Admin.create(client)) {
      ClientQuotaEntity limited = new ClientQuotaEntity(Map.of("client-id", "limited"));
      ClientQuotaAlteration.Op rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1e6);
      admin
          .alterClientQuotas(List.of(new ClientQuotaAlteration(limited, List.of(rate))))
          .all()
          .get();
    }
    Map<String, Object> settings = new HashMap<>(client);
    settings.put("client.id", "limited");
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      Await.until(
          "JMX has all",
          () -> {
            producer.send(new ProducerRecord<>("limited", new byte[1])).get();
            missing.removeIf(MetricsIT::isShownByJmx);
            return missing.isEmpty();
          });
    } catch (AssertionError e) {
      throw new AssertionError("JMX lacks " + missing, e);
    }
  }

  private static boolean isShownByJmx(String nameAndAttribute) {
    String[] parts = nameAndAttribute.split(" ");
    try {
      return ManagementFactory.getPlatformMBeanServer()
              .getAttribute(new ObjectName(parts[0]), parts[1])
          != null;
    } catch (JMException e) {
      return false;
    }
  }

  @Test
  public void jmxShowsTheSame() throws Exception {
    String messages = "kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec";
    ObjectName all = new ObjectName(messages);
    ObjectName orders = new ObjectName(messages + ",topic=orders");
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    Await.until(
        "JMX shows the records",
        () ->
            (long) beans.getAttribute(all, "Count") > RECORDS
                && beans.isRegistered(orders)
                && beans.getAttribute(orders, "Count").equals((long) RECORDS));
  }
}
