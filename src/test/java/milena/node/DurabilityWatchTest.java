package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.Problems;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.DurabilityReport;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class DurabilityWatchTest extends JUnitSuite {
  private static final long LATER_MS = DurabilityWatch.GRACE_MS;

  private final Problems problems = new Problems(1);

  @Test
  public void aMissingPromiseIsReportedOnlyIfItLasts() {
    DurabilityWatch watch = new DurabilityWatch(problems, List.of(), 1, 0);
    watch.checkFsync(Set.of("slow", "quick"), 0);
    assertEquals(List.of(), problems.own());

    watch.checkFsync(Set.of("slow", "new"), LATER_MS);
    assertReports("complete for slow, although");

    watch.checkFsync(Set.of(), LATER_MS);
    assertEquals(List.of(), problems.own());
  }

  @Test
  public void brokersThatDifferAreReportedUntilTheClusterHasADefault() {
    DurabilityWatch watch = new DurabilityWatch(problems, List.of(), 1, 0);
    ClusterImage image = withMinInSync(2, 2, 1);
    watch.checkMinInSync(image, LATER_MS);
    assertReports("1 on brokers [3], 2 on brokers [1, 2]");

    watch.checkMinInSync(
        image.apply(
            new ClusterEvent.ConfigsReplaced(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                Map.of("min.insync.replicas", "2"))),
        LATER_MS);
    assertEquals(List.of(), problems.own());
  }

  @Test
  public void aControllerIsReportedOnlyIfItsValueIsHigher() {
    new DurabilityWatch(problems, List.of(), 1, 0).checkMinInSync(withMinInSync(2, 2), LATER_MS);
    assertEquals(List.of(), problems.own());

    new DurabilityWatch(problems, List.of(), 2, 0).checkMinInSync(withMinInSync(1, 1), LATER_MS);
    assertReports("1 on brokers [1, 2], 2 on controller 1");
  }

  @Test
  public void brokersThatHaveNotReportedDoNotCount() {
    new DurabilityWatch(problems, List.of(), 1, 0).checkMinInSync(withMinInSync(2, 0, 0), LATER_MS);

    assertEquals(List.of(), problems.own());
  }

  private void assertReports(String text) {
    assertTrue(problems.own().toString(), problems.own().get(0).text().contains(text));
  }

  private static ClusterImage withMinInSync(int... values) {
    ClusterImage image = Images.brokers(values.length);
    for (int i = 0; i < values.length; i++) {
      if (values[i] > 0) {
        DurabilityReport report = new DurabilityReport(values[i], List.of());
        image = image.apply(HiddenConfig.minInSync(i + 1).replacedBy(report.minInSyncEntries()));
      }
    }
    return image;
  }
}
