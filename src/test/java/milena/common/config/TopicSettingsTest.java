package milena.common.config;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.ConfigLayers.SourcedValue;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class TopicSettingsTest extends JUnitSuite {

  /** The sources of settings and their precedence. */
  @Test
  public void finerUnitsAndUpperLayersTakePrecedence() {
    retention(604_800_000L, Map.of(), Map.of(), Map.of());
    retention(7_200_000L, Map.of("log.retention.hours", "2"), Map.of(), Map.of());
    retention(
        180_000L,
        Map.of("log.retention.hours", "2", "log.retention.minutes", "3"),
        Map.of(),
        Map.of());
    retention(
        4L,
        Map.of("log.retention.hours", "2", "log.retention.minutes", "3", "log.retention.ms", "4"),
        Map.of(),
        Map.of());
    retention(-1L, Map.of("log.retention.hours", "-1"), Map.of(), Map.of());
    Map<String, String> dynamic = Map.of("log.retention.ms", "5");
    retention(5L, Map.of("log.retention.ms", "4"), dynamic, Map.of());
    retention(5L, Map.of("log.retention.minutes", "3"), dynamic, Map.of());
    retention(6L, Map.of(), dynamic, Map.of("retention.ms", "6"));
    retention(5L, Map.of(), dynamic, Map.of("retention.ms", "not a number"));
    retention(604_800_000L, Map.of(), Map.of("log.retention.ms", "x"), Map.of());
  }

  private static void retention(
      long expected,
      Map<String, String> given,
      Map<String, String> ofCluster,
      Map<String, String> own) {
    ConfigLayers layers = new ConfigLayers(given, ofCluster, Map.of());
    assertEquals(expected, LogConfig.of(own, layers).retention().ms());
  }

  @Test
  public void aBrokersSettingOverridesTheClusters() {
    ConfigLayers layers =
        new ConfigLayers(
            Map.of("log.segment.bytes", "2000000"),
            Map.of("log.segment.bytes", "3000000"),
            Map.of("log.segment.bytes", "4000000"));
    assertEquals(4_000_000, LogConfig.of(Map.of(), layers).segments().bytes());
    assertEquals(
        List.of(
            new SourcedValue("log.segment.bytes", "4000000", ConfigSource.DYNAMIC_BROKER_CONFIG),
            new SourcedValue(
                "log.segment.bytes", "3000000", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG),
            new SourcedValue("log.segment.bytes", "2000000", ConfigSource.STATIC_BROKER_CONFIG),
            new SourcedValue("log.segment.bytes", "1073741824", ConfigSource.DEFAULT_CONFIG)),
        layers.sources("log.segment.bytes"));
  }

  @Test
  public void everySettingReachesTheLog() {
    ConfigLayers none = ConfigLayers.of(Map.of());
    LogConfig config =
        LogConfig.of(
            Map.of(
                "cleanup.policy", "compact,delete",
                "message.timestamp.type", "LogAppendTime",
                "compression.type", "zstd",
                "compression.zstd.level", "5",
                "internal.segment.bytes", "1024",
                "min.insync.replicas", "2",
                "flush.ms", "0",
                "preallocate", "true"),
            none);
    assertEquals(true, config.compaction().enabled());
    assertEquals(true, config.retention().enabled());
    assertEquals(TimestampType.LOG_APPEND_TIME, config.batches().timestampType());
    assertEquals(Optional.of(Compression.zstd().level(5).build()), config.batches().compression());
    assertEquals(1024, config.segments().bytes());
    assertEquals(2, config.minInSyncReplicas());
    assertEquals(0, config.flush().ms());
    assertEquals(true, TopicSettings.value("preallocate", Map.of("preallocate", "true"), none));
    assertEquals(
        Optional.of(Compression.gzip().build()),
        LogConfig.of(Map.of("compression.type", "gzip"), none).batches().compression());
    assertEquals(
        Optional.of(Compression.NONE),
        LogConfig.of(Map.of("compression.type", "uncompressed"), none).batches().compression());
  }

  @Test
  public void invalidTopicSettingsAreExplained() {
    problem("Unknown topic config name: retention", Map.of("retention", "1"));
    problem("Invalid value soon for configuration retention.ms", Map.of("retention.ms", "soon"));
    problem("Invalid value 5 for configuration segment.bytes", Map.of("segment.bytes", "5"));
    problem(
        "min.compaction.lag.ms (5) is larger than",
        Map.of("min.compaction.lag.ms", "5", "max.compaction.lag.ms", "4"));
    problem("Invalid value dilute for", Map.of("cleanup.policy", "compact,dilute"));
    problem("Invalid value [1-2] for", Map.of("leader.replication.throttled.replicas", "1-2"));
    assertEquals(
        Optional.empty(),
        TopicSettings.problem(
            Map.of("follower.replication.throttled.replicas", "*", "retention.ms", "-1"),
            ConfigLayers.of(Map.of())));
  }

  private static void problem(String expected, Map<String, String> own) {
    String problem = TopicSettings.problem(own, ConfigLayers.of(Map.of())).orElse("none");
    assertEquals(expected, problem.substring(0, Math.min(problem.length(), expected.length())));
  }
}
