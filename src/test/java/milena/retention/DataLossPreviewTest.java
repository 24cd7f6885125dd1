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
  private final Map<String, Map<String, Effective>> ofBrokers =
      Map.of("1", new HashMap<>(), "2", new HashMap<>());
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

  @Test
  public void aResetIsPreviewedWithTheDefaultsOfEveryBroker() {
    settings.put("retention.ms", new Effective("-1", ConfigSource.TOPIC_CONFIG, List.of()));
    ofBrokers.get("1").put("log.retention.ms", dynamic("-1"));
    ofBrokers.get("2").put("log.retention.ms", dynamic("1000"));
    assertEquals(
        List.of("With retention.ms=1000, up to 10 records of orders expire at once."),
        new DataLossPreview(new OneTopic(), 1_000_000)
            .of(new CleanupChange(ORDERS, Map.of(), List.of("retention.ms")), topic -> true));
  }

  @Test
  public void aBrokersChangeIsComparedWithItsOwnValue() {
    settings.put("retention.ms", dynamic("1000"));
    ofBrokers.get("1").put("log.retention.ms", dynamic("9000"));
    ofBrokers.get("2").put("log.retention.ms", dynamic("-1"));
    assertEquals(1, preview(BROKER, "log.retention.ms", "5000", true).size());
    assertEquals(List.of(), preview(BROKER, "log.retention.ms", "9500", true));
  }

  @Test
  public void aDelayedTopicKeepsItsRecordsForTwoDelays() {
    String delay = "milena.delivery.delay.ms";
    settings.put(delay, new Effective("4000", ConfigSource.TOPIC_CONFIG, List.of()));
    settings.put("retention.ms", new Effective("7000", ConfigSource.TOPIC_CONFIG, List.of()));
    assertEquals(List.of(), preview(ORDERS, "retention.ms", "5000", true));
    assertEquals(
        List.of("With retention.ms=7000, up to 10 records of orders expire at once."),
        preview(ORDERS, delay, "1000", true));
  }

  private static Effective dynamic(String value) {
    return new Effective(value, ConfigSource.DYNAMIC_BROKER_CONFIG, List.of());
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
    public Collection<Integer> brokers() {
      return List.of(1, 2);
    }

    @Override
    public Map<String, Map<String, Effective>> settings(List<ConfigResource> resources) {
      return resources.stream()
          .collect(
              Collectors.toMap(
                  ConfigResource::name, each -> ofBrokers.getOrDefault(each.name(), settings)));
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
