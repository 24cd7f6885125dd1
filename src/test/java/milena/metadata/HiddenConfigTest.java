package milena.metadata;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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
  public void flagsKeepTheirEntries() {
    assertFlag("mirrors", Flag.MIRRORS);
    assertFlag("encryption", Flag.ENCRYPTION);
  }

  @Test
  public void valuesKeepTheirStoredEntries() {
    TopicIdPartition id = new TopicIdPartition(TOPIC, 3);
    RecoveryEntries entries =
        RecoveryEntries.NONE
            .with("end.2", List.of(7, 3, 100, 90))
            .plusLossEpochs("__transaction_state", List.of(5));
    assertEntries(HiddenConfig.recovery(id), entries, "end.2=7 3 100 90,losses=5");
    assertEntries(
        HiddenConfig.nodeVersion(3),
        Optional.of(new NodeVersion(9, -5, Optional.of(6L))),
        "metadata.version=9,run=-5,unmarked.epoch=6");
    MirrorOptions options =
        new MirrorOptions("a", "b", "c", true, 8, Map.of("retention.ms", "1"), 0, false);
    assertEntries(
        HiddenConfig.mirrorSource("dc-1"),
        Optional.of(new MirrorPolicy(options, Set.of("t"), false)),
        "topics=a,except=b,groups=c,acls=true,rate=8,creates=false,config.retention.ms=1,promoted.t=");
    assertEntries(
        HiddenConfig.ROLLBACK,
        new Rollback(2, 3, "why", LostChanges.NONE, false, Optional.of(new Rollback.Age(1, 9))),
        "epoch=2,declared.ms=3,cause=why,lost=,accepted=false,base.age=1 9");
    assertEntries(HiddenConfig.HISTORY, List.of(new MetadataHistory.Term(4, -7)), "4=-7");
    assertEntries(HiddenConfig.FORMER_VOTERS, Set.of(1, 2), "1=,2=");
    assertEntries(HiddenConfig.TIER_EPOCHS, Map.of(TOPIC, 2), TOPIC + "=2");
    assertEntries(HiddenConfig.FEATURE_LEVELS, Map.of("later", (short) 2), "later=2");
  }

  private static <T> void assertEntries(HiddenConfig<T> config, T value, String entries) {
    ConfigsReplaced event = config.replacedBy(value);
    assertEquals(
        Set.of(entries.split(",")),
        event.settings().entrySet().stream().map(String::valueOf).collect(Collectors.toSet()));
    assertEquals(value, config.in(ClusterImage.EMPTY.apply(event)));
  }

  private static void assertStored(
      boolean isOfNodeOrPartition, String name, HiddenConfig<?> config) {
    assertEquals(new ConfigResource(ConfigResource.Type.UNKNOWN, name), config.resource());
    assertEquals(config, HiddenConfig.named(name));
    assertEquals(isOfNodeOrPartition, config.isOfNodeOrPartition());
  }

  private static void assertFlag(String name, Flag flag) {
    assertEquals(stored(name, "used"), flag.event());
    assertFalse(flag.isSet(ClusterImage.EMPTY));
    assertTrue(flag.isSet(ClusterImage.EMPTY.apply(flag.event())));
  }

  private static MetadataEvent stored(String name, String entry) {
    return new ConfigsReplaced(
        new ConfigResource(ConfigResource.Type.UNKNOWN, name), Map.of(entry, "true"));
  }
}
