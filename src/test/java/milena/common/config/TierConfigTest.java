package milena.common.config;

import static milena.common.config.TierConfig.ENABLE;
import static milena.common.config.TierConfig.STORE;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A node's settings name one store, or they refuse its start. */
public class TierConfigTest extends JUnitSuite {
  private static final String ENDPOINT = "milena.tier.s3.endpoint";
  private static final String PLUGIN = "remote.log.storage.manager.class.name";

  @Test
  public void aStoreAloneSwitchesTieringOn() {
    assertFalse(tier(Map.of()).isEnabled());
    assertFalse(tier(Map.of(STORE, "/tier", ENABLE, "false")).isEnabled());
    assertEquals(
        Optional.of(new TierStore.Directory(Path.of("tier").toAbsolutePath())),
        tier(Map.of(STORE, "tier")).store());
    assertTrue(TestSettings.broker(Map.of(STORE, "/tier")).layers().flag(ENABLE));
  }

  @Test
  public void aBucketAtAnEndpointIsNamedInPathsUnlessToldOtherwise() {
    String server = "http://127.0.0.1:9000";
    assertEquals(
        new TierStore.Bucket("logs", "", Optional.empty(), Optional.empty(), false),
        bucket(Map.of(STORE, "s3://logs/")));
    assertEquals(
        new TierStore.Bucket(
            "logs", "a/b/", Optional.of(URI.create(server)), Optional.of("north"), true),
        bucket(Map.of(STORE, "s3://logs/a/b", ENDPOINT, server, "milena.tier.s3.region", "north")));
    assertFalse(
        bucket(Map.of(STORE, "s3://logs", ENDPOINT, server, "milena.tier.s3.path.style", "false"))
            .pathStyle());
  }

  @Test
  public void onlyABucketsCopiesSettleByDefault() {
    assertEquals(600_000, tier(Map.of(STORE, "s3://logs")).settleMs());
    assertEquals(0, tier(Map.of(STORE, "s3://logs", "milena.tier.settle.ms", "0")).settleMs());
    assertEquals(0, tier(Map.of(STORE, "/tier")).settleMs());
    assertEquals(0, tier(Map.of(ENABLE, "true", PLUGIN, "a.Store")).settleMs());
  }

  @Test
  public void aWrongAddressIsRejectedAndNotRepeated() {
    for (String address :
        List.of(
            "s3://",
            "s3:/logs",
            "s3//logs",
            "S3://logs",
            "gs://logs",
            "file:///tier",
            "s3://logs//a",
            "s3://logs/../other",
            "s3://logs/a b",
            "s3://key:hidden@logs",
            "a\0b")) {
      rejected(STORE + ": ", Map.of(STORE, address));
    }
    for (String server :
        List.of(
            "localhost:9000", "http://", "http://h:70000", "http://key:hidden@h", "http://a b")) {
      rejected(ENDPOINT + ": must be https://HOST", Map.of(STORE, "s3://logs", ENDPOINT, server));
    }
  }

  @Test
  public void aNodeHasExactlyOneStore() {
    rejected(ENABLE + ": no remote storage is configured", Map.of(ENABLE, "true"));
    rejected(STORE + ": a node has one remote storage", Map.of(STORE, "/tier", PLUGIN, "a.Store"));
  }

  @Test
  public void pluginsGetWhatHasTheirPrefixWithoutAWarning() {
    Map<String, String> given = new HashMap<>(TestSettings.broker(Map.of()).layers().given());
    given.remove("broker.id");
    given.putAll(Map.of(ENABLE, "true", PLUGIN, "a.Store", "rsm.config.key", "hidden"));
    given.putAll(Map.of("remote.log.metadata.manager.impl.prefix", "own.", "own.size", "1"));
    BrokerConfig.Parsed parsed = BrokerConfig.parse(given);
    TierStore.Plugins plugins = (TierStore.Plugins) parsed.config().tier().store().orElseThrow();
    assertEquals(Map.of("key", "hidden"), plugins.segments().settings());
    assertEquals(Map.of("size", "1"), plugins.metadata().settings());
    assertEquals(List.of(), parsed.warnings());
    assertFalse(parsed.config().toString().contains("hidden"));
  }

  @Test
  public void defaultsThatNoTieredTopicCouldHaveAreRejectedOnlyWithAStore() {
    rejected(
        "log.local.retention.ms (-1) keeps more than log.retention.ms (604800000)",
        Map.of(STORE, "/tier", "log.local.retention.ms", "-1"));
    assertFalse(tier(Map.of("log.local.retention.ms", "-1")).isEnabled());
  }

  @Test
  public void aSegmentIsDueWhenEitherLagIsOver() {
    assertTrue(tiering(Map.of()).isDue(0, 0));
    assertTrue(tiering(Map.of("remote.copy.lag.ms", 9, "remote.copy.lag.bytes", 0)).isDue(0, 0));
    LogConfig.Tiering lagging =
        tiering(Map.of("remote.copy.lag.ms", 10, "local.retention.bytes", 100));
    assertFalse(lagging.isDue(9, 99));
    assertTrue(lagging.isDue(10, 0));
    assertTrue(lagging.isDue(0, 100));
    assertTrue("a record of the future", lagging.isDue(-1, 0));
    LogConfig.Tiering unlimited = tiering(Map.of("remote.copy.lag.ms", -1, "retention.ms", -1));
    assertFalse(unlimited.isDue(Long.MAX_VALUE, Long.MAX_VALUE));
  }

  @Test
  public void aChangedDefaultCompactsNoTieredTopic() {
    ConfigLayers broker = ConfigLayers.of(Map.of("log.cleanup.policy", "compact"));
    assertFalse(
        LogConfig.of(Map.of(LogConfig.Tiering.ENABLE, "true"), broker).compaction().enabled());
  }

  private static TierConfig tier(Map<String, String> settings) {
    return TestSettings.broker(settings).tier();
  }

  private static TierStore.Bucket bucket(Map<String, String> settings) {
    return (TierStore.Bucket) tier(settings).store().orElseThrow();
  }

  private static LogConfig.Tiering tiering(Map<String, ?> settings) {
    return TestSettings.topic(settings).tiering();
  }

  private static void rejected(String beginning, Map<String, String> settings) {
    List<String> problems =
        Assert.assertThrows(settings.toString(), SettingsException.class, () -> tier(settings))
            .problems();
    assertEquals(problems.toString(), 1, problems.size());
    assertTrue(problems.get(0), problems.get(0).startsWith(beginning));
    assertFalse(problems.get(0), problems.get(0).contains("hidden"));
  }
}
