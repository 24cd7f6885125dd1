package milena.it.tier;

import static milena.testing.TieredOrders.VALUES;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.it.fixture.ToolProcess;
import milena.testing.TieredOrders;
import milena.testkit.MilenaCluster;
import milena.testkit.TopicRecord;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Milena's own readers find records that exist only in remote storage. */
public class TieredToolsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();

  private static MilenaCluster cluster;

  @BeforeClass
  public static void moveRecordsToTheStore() throws Exception {
    cluster =
        TieredOrders.cluster(FOLDER.newFolder("store").toPath())
            .config("milena.http.listener", "127.0.0.1:0")
            .config("milena.http.write", "true")
            .start();
    TieredOrders.moveToTheStore(cluster);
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

  @Test
  public void theConsoleAsksBeforeItGivesThemUp() throws Exception {
    int port = cluster.node(cluster.nodeIds().get(0)).httpAddress().orElseThrow().getPort();
    String origin = "http://127.0.0.1:" + port;
    String change = "{\"remote.storage.enable\":false,\"remote.log.delete.on.disable\":true}";
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(origin + "/api/topic/settings?name=orders"))
            .header("Origin", origin)
            .POST(BodyPublishers.ofString(change))
            .build();
    String response = HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    assertTrue(response, response.contains("of orders that only remote storage has are deleted"));
  }

  /** A search that takes long ends its page early. */
  private static String pages(String from, String next) throws IOException {
    int port = cluster.node(cluster.nodeIds().get(0)).httpAddress().orElseThrow().getPort();
    String path = "/api/topic/records?name=orders&from=" + from + "&next=" + next;
    try (InputStream response = new URL("http", "127.0.0.1", port, path).openStream()) {
      String page = new String(response.readAllBytes(), StandardCharsets.UTF_8);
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
