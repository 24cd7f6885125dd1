package milena.http.metrics;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import milena.metrics.Distribution;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.RecentQuantiles;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class PageWriterTest extends JUnitSuite {
  private final Metrics metrics = new Metrics();

  private String page(long nowMs) {
    return WrittenPage.of(metrics::read, nowMs).text();
  }

  @Test
  public void aFamilyStaysTogetherWhateverTheOrderOfItsSeries() {
    Family in =
        Family.counter("kafka.server", "BrokerTopicMetrics", "BytesInPerSec", "In.", "topic");
    Family idle = Family.gauge("kafka.network", "SocketServer", "AvgIdlePercent", "Idle \\ \"x\".");
    metrics.add(samples -> samples.add(in, 1_234_567_890_123L, "a"));
    metrics.gauge(idle, () -> 0.25);
    metrics.add(samples -> samples.add(in, -70));
    assertEquals(
        """
        # HELP kafka_server_brokertopicmetrics_bytesin_total In.
        # TYPE kafka_server_brokertopicmetrics_bytesin_total counter
        kafka_server_brokertopicmetrics_bytesin_total{topic="a"} 1234567890123
        kafka_server_brokertopicmetrics_bytesin_total -70
        # HELP kafka_network_socketserver_avgidle_percent Idle \\\\ "x".
        # TYPE kafka_network_socketserver_avgidle_percent gauge
        kafka_network_socketserver_avgidle_percent 0.25
        """,
        page(0));
  }

  @Test
  public void whatUsersWroteCannotBreakThePage() {
    Family own = Family.own(Kind.GAUGE, "clients", "By name.", "name");
    metrics.add(samples -> samples.add(own, 1, "a\"} 7\nb\\ü"));
    assertEquals(
        """
        # HELP clients By name.
        # TYPE clients gauge
        clients{name="a\\"} 7\\nb\\\\ü"} 1
        """,
        page(0));
  }

  @Test
  public void aLongPageIsWrittenInPieces() {
    Family sizes = Family.own(Kind.GAUGE, "sizes", "By partition.", "partition");
    metrics.add(
        samples -> {
          for (int i = 0; i < 10_000; i++) {
            samples.add(sizes, i, "" + i);
          }
        });
    WrittenPage page = WrittenPage.of(metrics::read, 0);
    assertEquals(10_002, page.text().lines().count());
    assertTrue(page.text().endsWith("sizes{partition=\"9999\"} 9999\n"));
    assertTrue("" + page.pieces().size(), page.pieces().size() > 3);
  }

  @Test
  public void quantilesAreThoseOfTheLastMinutes() {
    Distribution times = new Distribution();
    RecentQuantiles recent = new RecentQuantiles(1000, times);
    Family family = Family.summary("kafka.network", "RequestMetrics", "TotalTimeMs", "Time.", "r");
    metrics.add(samples -> samples.add(family, recent, "x"));
    for (int i = 0; i < 98; i++) {
      times.record(5);
    }
    times.record(1_000_000);
    times.record(1_000_000);
    String name = "kafka_network_requestmetrics_totaltimems";
    assertEquals(
        """
        # HELP NAME Time.
        # TYPE NAME summary
        NAME{r="x",quantile="0.50"} 0.005
        NAME{r="x",quantile="0.75"} 0.005
        NAME{r="x",quantile="0.95"} 0.005
        NAME{r="x",quantile="0.98"} 0.005
        NAME{r="x",quantile="0.99"} 999.4235
        NAME{r="x",quantile="0.999"} 999.4235
        NAME_count{r="x"} 100
        """
            .replace("NAME", name),
        page(0));
    page(120_000);
    page(240_000);
    assertEquals(
        """
        # HELP NAME Time.
        # TYPE NAME summary
        NAME_count{r="x"} 100
        """
            .replace("NAME", name),
        page(240_001));
  }
}
