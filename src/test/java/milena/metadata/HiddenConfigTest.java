package milena.metadata;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.HiddenConfig.Flag;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The names and versions of hidden configs are a stored format, so they never change. */
public class HiddenConfigTest extends JUnitSuite {
  private static final Uuid TOPIC = new Uuid(1, 2);

  @Test
  public void clusterWideConfigsKeepTheirNames() {
    assertStored(false, "features", HiddenConfig.TRANSACTION_LEVEL);
    assertStored(false, "group-protocols", HiddenConfig.FEATURE_LEVELS);
    assertStored(false, "former-voters", HiddenConfig.FORMER_VOTERS);
    assertStored(false, "key-names", HiddenConfig.KEY_BINDINGS);
    assertStored(false, "store", HiddenConfig.REMOTE_STORAGE);
    assertStored(false, "tier-epochs", HiddenConfig.TIER_EPOCHS);
    assertStored(false, "removals", HiddenConfig.REMOVALS);
    assertStored(false, "rollback", HiddenConfig.ROLLBACK);
    assertStored(false, "history", HiddenConfig.HISTORY);
    assertStored(false, "backup", HiddenConfig.BACKUP);
    assertStored(false, "deleted/" + TOPIC + "/", HiddenConfig.deletedTopic(TOPIC));
    assertStored(false, "mirror-sources", HiddenConfig.MIRROR_SOURCES);
    assertStored(false, "mirror/dc-1/", HiddenConfig.mirrorSource("dc-1"));
  }

  @Test
  public void configsOfNodesAndPartitionsKeepTheirNames() {
    assertStored(true, "node-3", HiddenConfig.nodeVersion(3));
    assertStored(true, "keys-3", HiddenConfig.brokerKeys(3));
    assertStored(true, "log-dirs-3", HiddenConfig.logDirs(3));
    assertStored(true, "missing-libraries-3", HiddenConfig.missingLibraries(3));
    assertStored(
        true, "recovery-" + TOPIC + "-3", HiddenConfig.recovery(new TopicIdPartition(TOPIC, 3)));
  }

  @Test
  public void flagsKeepTheirEntriesAndVersions() {
    assertFlag("node-login", "required", 2, Flag.NODE_AUTHENTICATION);
    assertFlag("levels-4.4", "final", 6, Flag.FINAL_LEVELS);
    assertFlag("encryption", "used", 7, Flag.ENCRYPTION);
  }

  private static void assertStored(boolean isOfNodeOrPartition, String name, HiddenConfig config) {
    MetadataEvent event = config.replacedBy(Map.of("entry", "true"));
    assertEquals(stored(name, "entry"), event);
    assertEquals(2, FormatVersion.of(List.of(event)));
    assertEquals(isOfNodeOrPartition, config.isOfNodeOrPartition());
  }

  private static void assertFlag(String name, String entry, int version, Flag flag) {
    assertEquals(stored(name, entry), flag.event());
    assertEquals(version, FormatVersion.of(List.of(flag.event())));
    assertFalse(flag.isSet(ClusterImage.EMPTY));
    assertTrue(flag.isSet(ClusterImage.EMPTY.apply(flag.event())));
  }

  private static MetadataEvent stored(String name, String entry) {
    return new ConfigsReplaced(
        new ConfigResource(ConfigResource.Type.UNKNOWN, name), Map.of(entry, "true"));
  }
}
