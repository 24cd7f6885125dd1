package milena.it.mirror;

import static org.junit.Assert.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.function.DoublePredicate;
import milena.it.fixture.Await;
import milena.it.fixture.Browser;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.common.TopicPartition;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Metrics and the console show a mirror's progress, and why it has stopped. */
@Category(Slow.class)
public class MirrorMonitoringIT extends JUnitSuite {
  private static final String OF_TOPIC = "{source=\"old\",topic=\"old-orders\"}";

  @Rule public final MirrorClusters clusters = new MirrorClusters();

  private final HttpClient http = HttpClient.newHttpClient();
  private String address;

  @Test
  public void aMirrorIsVisibleFromItsStartToItsPromotion() throws Exception {
    MirrorSide from =
        clusters.side(clusters.milena(MilenaCluster.builder().nodes(1)).bootstrapServers());
    MilenaCluster cluster =
        clusters.milena(
            MilenaCluster.builder().nodes(1).config("milena.http.listener", "127.0.0.1:0"));
    MirrorSide to = clusters.side(cluster.bootstrapServers());
    address = "http://127.0.0.1:" + cluster.node(1).httpAddress().orElseThrow().getPort();
    TopicPartition at = from.createTopic("old-orders", 1, Map.of());
    from.produce(at, 0, 123);
    clusters.startMirror("old", from, to);
    to.awaitEnd(at, 123);
    to.commit("billing", at, 7);

    awaitMetric("bytes_total" + OF_TOPIC, bytes -> bytes > 123);
    awaitMetric("lag_records" + OF_TOPIC, lag -> lag == 0);
    awaitMetric("skipped_offsets_total" + OF_TOPIC, skipped -> skipped == 0);
    awaitMetric("positions_age_seconds{source=\"old\"}", age -> age >= 0);
    try (Browser browser = new Browser(clusters.newFolder().toPath())) {
      browser.open(address + "/#topics");
      browser.awaitText("(mirror)");
      browser.awaitText("Mirrors");
      browser.click("a[href=\"#mirrors\"]");
      browser.awaitText("following");
      browser.awaitText("billing");

      from.admin().deleteTopics(List.of(at.topic())).all().get();
      awaitMetric("lag_seconds" + OF_TOPIC, lag -> lag > 1);
      from.createTopic(at.topic(), 1, Map.of());
      awaitMetric("stopped_partitions" + OF_TOPIC, stopped -> stopped == 1);
      browser.awaitText("stopped: the source topic was deleted and recreated");

      to.mirror("promote", "old", "--all", "--force").succeeded();
      browser.awaitText("promoted");
      browser.awaitText("123");
      assertEquals(List.of(), browser.complaints());
    }
  }

  private void awaitMetric(String series, DoublePredicate condition) {
    String prefix = "milena_mirror_" + series + " ";
    HttpRequest scrape = HttpRequest.newBuilder(URI.create(address + "/metrics")).build();
    Await.until(
        prefix + "has the expected value",
        () ->
            http.send(scrape, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .anyMatch(
                    line -> condition.test(Double.parseDouble(line.substring(prefix.length())))));
  }
}
