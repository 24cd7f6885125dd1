package milena.it;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import milena.testkit.MilenaCluster;
import milena.testkit.TopicRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Milena's own readers find the records that lie only in the store. */
public class TieredToolsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();

  private static final List<String> VALUES =
      IntStream.range(0, 30).mapToObj(i -> "order " + i + ".").toList();

  private static MilenaCluster cluster;

  @BeforeClass
  public static void moveRecordsToTheStore() throws Exception {
    cluster =
        MilenaCluster.builder()
            .config("milena.tier.store", FOLDER.newFolder("store").toString())
            .config("milena.http.listener", "127.0.0.1:0")
            .config("remote.log.manager.task.interval.ms", "50")
            .config("log.retention.check.interval.ms", "50")
            .config("log.initial.task.delay.ms", "0")
            .topic(
                "orders",
                1,
                Map.of(
                    "remote.storage.enable",
                    "true",
                    "local.retention.bytes",
                    "1",
                    "internal.segment.bytes",
                    "500"))
            .start();
    Map<String, Object> servers = Map.of("bootstrap.servers", cluster.bootstrapServers());
    try (var producer =
            new KafkaProducer<>(servers, new StringSerializer(), new StringSerializer());
        Admin admin = Admin.create(servers)) {
      for (String value : VALUES) {
        producer.send(new ProducerRecord<>("orders", value)).get();
      }
      TopicPartition orders = new TopicPartition("orders", 0);
      var localStart = Map.of(orders, OffsetSpec.earliestLocal());
      Await.until(
          "most records have left the disk",
          () -> admin.listOffsets(localStart).partitionResult(orders).get().offset() > 15);
    }
  }

  @AfterClass
  public static void stop() {
    cluster.close();
  }

  @Test
  public void theTestKitHasAllRecords() {
    assertEquals(
        VALUES, cluster.contents().records("orders").stream().map(TopicRecord::value).toList());
  }

  @Test
  public void theConsoleShowsThemInBothDirectionsAndFromATime() throws Exception {
    for (String from : List.of("newest", "offset:0", "time:1")) {
      String shown = pages(from, "");
      assertTrue(from + ": " + shown, VALUES.stream().allMatch(shown::contains));
    }
  }

  /** A search that takes long ends its page early. */
  private static String pages(String from, String next) throws IOException {
    int port = cluster.node(cluster.nodeIds().get(0)).httpAddress().orElseThrow().getPort();
    String path = "/api/topic/records?name=orders&from=" + from + "&next=" + next;
    try (InputStream answer = new URL("http", "127.0.0.1", port, path).openStream()) {
      String page = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
      Matcher more = Pattern.compile("\"next\":\"([^\"]+)\"").matcher(page);
      return more.find() ? page + pages(from, more.group(1)) : page;
    }
  }

  @Test
  public void aBackupHasAllRecords() throws Exception {
    Path backup = FOLDER.getRoot().toPath().resolve("backup");
    ToolProcess.milena("", "backup", backup.toString(), "-b", cluster.bootstrapServers())
        .printed("Copied 30 new records");
  }
}
