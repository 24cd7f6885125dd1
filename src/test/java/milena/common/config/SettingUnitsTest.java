package milena.common.config;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class SettingUnitsTest extends JUnitSuite {
  @Test
  public void unitsAreConvertedToTheSettingsOwn() {
    assertEquals("604800000", convert("retention.ms=7d"));
    assertEquals("5400000", convert("log.retention.ms=1.5 h"));
    assertEquals("336", convert("log.retention.hours=2w"));
    assertEquals("120", convert("quota.window.size.seconds=2m"));
    assertEquals("10737418240", convert("retention.bytes=10GiB"));
    assertEquals("10000000000", convert("retention.bytes=10gb"));
    assertEquals("50000000", convert("leader.replication.throttled.rate=50MB"));
  }

  @Test
  public void otherValuesStayAsTheyAre() {
    for (String setting :
        List.of(
            "retention.ms=-1",
            "retention.ms=soon",
            "ssl.key.password=7d",
            "min.insync.replicas=2MB")) {
      assertEquals(setting.split("=")[1], convert(setting));
    }
  }

  @Test
  public void aUnitThatDoesNotFitIsRejected() {
    for (String setting :
        List.of(
            "retention.ms=10GiB",
            "retention.ms=1M",
            "retention.ms=-1d",
            "retention.ms=0.5ms",
            "retention.ms=999999999999999w",
            "retention.bytes=7d",
            "retention.bytes=10m",
            "retention.bytes=10G",
            "log.retention.hours=30m")) {
      String error =
          Assert.assertThrows(setting, IllegalArgumentException.class, () -> convert(setting))
              .getMessage();
      assertTrue(error, error.startsWith(setting));
    }
  }

  private static String convert(String setting) {
    String[] parts = setting.split("=");
    return SettingUnits.convert(Map.of(parts[0], parts[1])).get(parts[0]);
  }
}
