package milena.retention;

import static org.junit.Assert.assertEquals;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.retention.TopicSurvey.Effective;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class DataLossPreviewTest extends JUnitSuite {
  private static final ConfigResource ORDERS =
      new ConfigResource(ConfigResource.Type.TOPIC, "orders");
  private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");

  private final Map<String, Effective> settings = new HashMap<>();
  private boolean hasLeader = true;

  @Test
  public void aTopicWithoutALeaderMayLoseRecords() {
    hasLeader = false;
    assertEquals(
        List.of("The change may delete records of orders, which can't be counted now."),
        preview(ORDERS, "retention.ms", "7", true));
    assertEquals(List.of(), preview(ORDERS, "retention.ms", "-1", true));
  }

  @Test
  public void aHiddenTopicCountsButIsNotNamed() {
    settings.put("retention.ms", new Effective("9000", ConfigSource.DEFAULT_CONFIG, List.of()));
    assertEquals(
        List.of("Topics that are not listed here may lose records."),
        preview(BROKER, "log.retention.ms", "7", false));
    settings.put("retention.ms", new Effective("9000", ConfigSource.TOPIC_CONFIG, List.of()));
    assertEquals(List.of(), preview(BROKER, "log.retention.ms", "7", false));
  }

  @Test
  public void disablingTieringLosesTheRemoteRecords() {
    settings.put(
        "remote.storage.enable", new Effective("true", ConfigSource.TOPIC_CONFIG, List.of()));
    assertEquals(
        List.of(
            "Without tiering, up to 4 records of orders that only remote storage has are deleted."),
        preview(ORDERS, "remote.storage.enable", "false", true));
  }

  private List<String> preview(ConfigResource of, String name, String value, boolean isVisible) {
    return new DataLossPreview(new OneTopic(), 1_000_000)
        .of(new CleanupChange(of, Map.of(name, value), List.of()), topic -> isVisible);
  }

  private final class OneTopic implements TopicSurvey {
    @Override
    public Collection<String> topics() {
      return List.of(ORDERS.name());
    }

    @Override
    public int anyBroker() {
      return 1;
    }

    @Override
    public Map<String, Map<String, Effective>> settings(List<ConfigResource> resources) {
      return resources.stream().collect(Collectors.toMap(ConfigResource::name, any -> settings));
    }

    @Override
    public long records(String topic) {
      if (!hasLeader) {
        throw new KafkaException("No leader");
      }
      return 10;
    }

    @Override
    public long recordsBefore(String topic, long timestampMs) {
      return 10;
    }

    @Override
    public long remoteOnlyRecords(String topic) {
      return 4;
    }

    @Override
    public long largestPartitionBytes(String topic) {
      return 1_000;
    }
  }
}
