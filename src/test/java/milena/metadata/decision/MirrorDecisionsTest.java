package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import milena.common.Outcome;
import milena.common.config.ConfigLayers;
import milena.common.config.ConfigRules;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import milena.common.config.MirrorConfig.StopReason;
import milena.common.config.SettingsRules;
import milena.common.config.TestSettings;
import milena.common.config.TierConfig;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigVerdict;
import milena.metadata.DeletedTopic;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.MetadataEvent;
import milena.metadata.MirrorOptions;
import milena.metadata.NewPartitions;
import milena.metadata.NewTopic;
import milena.metadata.NodeVersion;
import milena.metadata.PartitionImage;
import milena.metadata.VerifiedImage;
import milena.metadata.mirror.AclDifference;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.metadata.mirror.StoppedPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The controller's decisions about sources and mirrors. */
public class MirrorDecisionsTest extends JUnitSuite {
  private static final long START_MS = 1_700_000_000_000L;
  private static final long HOUR_MS = 3_600_000;
  private static final int FIRST_EPOCH = 1_000_040;
  private static final Uuid SOURCE_ID = new Uuid(7, 7);
  private static final Map<String, String> DAY =
      Map.of("cleanup.policy", "delete", "retention.ms", "86400000");
  private static final Map<String, String> COMPACTED =
      Map.of("cleanup.policy", "compact", "delete.retention.ms", "1000");

  private final ConfigRules rules =
      new SettingsRules(TestSettings.broker(Map.of(TierConfig.STORE, "/tier")));
  private final TopicDecisions topics =
      new TopicDecisions(new TopicDecisions.TopicDefaults(1, (short) 2), rules, Policies.NONE);
  private final MirrorDecisions mirrors = new MirrorDecisions(topics);
  private final Random random = new Random(1);
  private ClusterImage image = Images.withTopic(Images.brokers(2), "own", Images.partition(1, 2));
  private long nowMs = START_MS;

  @Before
  public void allNodesAreCurrent() {
    announce(1, FormatVersion.LATEST);
    announce(2, FormatVersion.LATEST);
  }

  @Test
  public void aSourceRaisesTheNextProducerId() {
    assertEquals(Errors.NONE, start(false, Map.of()));
    assertEquals(START_MS, image.nextProducerId());
  }

  @Test
  public void startRejectsInvalidSettingsAnotherClusterAndTooManySources() {
    assertEquals(Errors.INVALID_CONFIG, start(false, Map.of("retention.ms", "5")));
    assertEquals(Errors.INVALID_CONFIG, start(false, Map.of(MirrorConfig.SETTING, "x")));
    start(false, Map.of());
    MirrorOptions options = MirrorSource.require(image, "old").options();
    assertEquals(
        Errors.INCONSISTENT_CLUSTER_ID,
        commit(SourceDecisions.start(image, rules, "old", "other", options, nowMs)));
    for (int count = 2; count <= SourceDecisions.SOURCES_MAX + 1; count++) {
      assertEquals(
          count <= SourceDecisions.SOURCES_MAX ? Errors.NONE : Errors.POLICY_VIOLATION,
          commit(SourceDecisions.start(image, rules, "s" + count, "id", options, nowMs)));
    }
  }

  @Test
  public void aMirrorFollowsPartitionsAndSettingsButNotARecreatedTopic() {
    mirror("t", 1, Map.of());
    assertEquals("-1", topic("t").settings().get("retention.ms"));
    reconcile(ofSource("t", 2, DAY));
    reconcile(ofSource("t", 2, Map.of()));
    reconcile(new SourceTopic("t", new Uuid(8, 8), 3, 0, COMPACTED));
    assertEquals(List.of(FIRST_EPOCH, FIRST_EPOCH), epochs("t"));
    assertTrue(topic("t").settings().entrySet().containsAll(DAY.entrySet()));
    assertEquals(-1, logConfig("t").retention().ms());
    promote("t");
    assertEquals(24 * HOUR_MS, logConfig("t").retention().ms());
  }

  @Test
  public void onlyAnUnpromotedMirrorIsCopiedAgainAfterItsDeletion() {
    mirror("promoted", 1, DAY);
    mirror("deleted", 1, DAY);
    promote("promoted");
    image =
        Images.after(
            image,
            topics.delete(
                image, List.of(image.topic("promoted").id(), image.topic("deleted").id())));
    Stream.of("promoted", "deleted", "own", "__consumer_offsets", "__own", "excluded")
        .forEach(name -> reconcile(ofSource(name, 1, DAY)));
    assertEquals(Set.of("own", "__own", "deleted"), image.topicIds().keySet());
    assertTrue(MirrorTopic.find(image, "own").isEmpty());
  }

  @Test
  public void anUnusableSettingOrAMissingKeyDelaysNoOtherTopic() {
    start(false, Map.of());
    assertNotEquals(
        Errors.NONE,
        reconcile(
            ofSource("secret", 1, Map.of(LogConfig.ENCRYPTION_KEY, "absent")),
            ofSource("odd", 1, Map.of("retention.ms", "x", "max.message.bytes", "5000")),
            ofSource("good", 1, DAY)));
    assertEquals(Set.of("own", "odd", "good"), image.topicIds().keySet());
    assertEquals("-1", topic("odd").settings().get("retention.ms"));
    assertEquals("5000", topic("odd").settings().get("max.message.bytes"));
  }

  @Test
  public void tieringYieldsToTheSourcesSettings() {
    start(false, Map.of("remote.storage.enable", "true", "local.retention.ms", "5000"));
    assertEquals(
        Errors.NONE,
        reconcile(
            ofSource("day", 1, DAY),
            ofSource("compacted", 1, COMPACTED),
            ofSource("brief", 1, Map.of("retention.ms", "1000"))));
    assertEquals(5000, logConfig("day").tiering().local().ms());
    assertEquals(1000, logConfig("brief").tiering().local().ms());
    assertFalse(logConfig("compacted").tiering().enabled());
  }

  @Test
  public void clientsCannotChangeWhatIsCopied() {
    mirror("t", 1, DAY);
    assertEquals(Errors.POLICY_VIOLATION, grow("t", 2));
    assertEquals(Errors.POLICY_VIOLATION, alter("retention.ms", "5"));
    assertEquals(Errors.POLICY_VIOLATION, alter("retention.ms", null));
    assertEquals(Errors.NONE, alter("segment.ms", "60000"));
    ConfigChange removeAll = new ConfigChange(TopicDecisions.resource("t"), true, List.of());
    assertEquals(topic("t").settings(), ConfigVerdict.of(rules, image, removeAll).settings());
    promote("t");
    assertEquals(Errors.NONE, alter("retention.ms", "5"));
    assertEquals(Errors.INVALID_CONFIG, alter(MirrorConfig.SETTING, null));
    assertEquals(
        Set.of(MirrorConfig.SETTING),
        ConfigVerdict.of(rules, image, removeAll).settings().keySet());
    NewTopic forged = new NewTopic("forged", 1, (short) 1, List.of(), topic("t").settings());
    assertEquals(List.of(), topics.create(image, List.of(forged), random).events());
  }

  @Test
  public void aPromotionThatWasCommittedInPartCanBeRepeated() {
    mirror("a", 2_500, DAY);
    mirror("b", 2_500, DAY);
    ClusterImage before = image;
    List<MetadataEvent> events = MirrorDecisions.promote(image, "old", Optional.empty()).events();
    for (int committed : List.of(2, 1_000, 2_503, events.size() - 1)) {
      image = before.applyAll(events.subList(0, committed));
      assertEquals(Errors.POLICY_VIOLATION, commit(SourceDecisions.end(image, "old")));
      assertEquals(Errors.NONE, grow("a", 2_501));
      assertEquals(Errors.NONE, promote(null));
      for (String name : List.of("a", "b")) {
        assertEquals(FIRST_EPOCH + 1, topic(name).config().promotionEpoch());
        assertEquals(Set.of(FIRST_EPOCH + 1), Set.copyOf(epochs(name)));
      }
    }
    assertEquals(List.of(), MirrorDecisions.promote(image, "old", Optional.empty()).events());
  }

  @Test
  public void aSourceThatIsStartedAgainKnowsItsPromotedTopics() {
    mirror("t", 1, DAY);
    promote(null);
    reconcile(ofSource("later", 1, DAY));
    assertEquals(Errors.NONE, commit(SourceDecisions.end(image, "old")));
    start(false, Map.of());
    assertEquals(List.of(topic("t")), MirrorSource.require(image, "old").topics(image));
    assertTrue(topic("t").config().isPromoted());
  }

  @Test
  public void onlyTheCurrentLeaderStopsAPartition() {
    mirror("t", 2, DAY);
    commit(
        MirrorDecisions.stop(
            image,
            List.of(
                new StoppedPartition(
                    image.partitionId("t", 0), FIRST_EPOCH - 1, StopReason.DIVERGED),
                new StoppedPartition(
                    image.partitionId("t", 1), FIRST_EPOCH, StopReason.RECREATED))));
    assertEquals(Map.of(1, StopReason.RECREATED), topic("t").config().stopped());
  }

  @Test
  public void adoptionStartsAboveTheEpochsOfBothClusters() {
    mirror("t", 2, DAY);
    promote("t");
    assertEquals(
        Errors.INVALID_PARTITIONS,
        commit(
            mirrors.adopt(
                image, "old", List.of(ofSource("own", 1, DAY), ofSource("t", 1, DAY)), nowMs)));
    assertEquals(List.of(0), epochs("own"));
    List<SourceTopic> both = List.of(ofSource("own", 1, DAY), ofSource("t", 2, DAY));
    assertEquals(Errors.NONE, commit(mirrors.adopt(image, "old", both, nowMs)));
    assertEquals(List.of(FIRST_EPOCH), epochs("own"));
    assertEquals(List.of(2_000_041, 2_000_041), epochs("t"));
    assertFalse(topic("t").config().isPromoted());
    assertEquals(List.of(), mirrors.adopt(image, "old", both, nowMs + 1).events());
  }

  @Test
  public void aTieredMirrorFollowsTheSourcesSettings() {
    start(false, Map.of("remote.storage.enable", "true"));
    reconcile(ofSource("t", 1, DAY));
    reconcile(ofSource("t", 1, Map.of("retention.ms", "-1")));
    assertEquals("-1", topic("t").settings().get("retention.ms"));
  }

  @Test
  public void aRecopyHoldsTheOldTopicUntilItIsPurged() {
    mirror("t", 1, DAY);
    Uuid old = image.topic("t").id();
    List<SourceTopic> found = List.of(ofSource("t", 1, DAY));
    nowMs += HOUR_MS;
    commit(mirrors.recopy(image, "old", found, Set.of(old), 0, nowMs, random));
    Uuid copy = image.topic("t").id();
    commit(mirrors.recopy(image, "old", found, Set.of(old), 0, nowMs, random));
    assertEquals(copy, image.topic("t").id());
    assertTrue(topic("t").ownsCommitAt(START_MS));

    DeletionGrace grace = new DeletionGrace(0, true);
    commit(grace.expire(VerifiedImage.of(image).orElseThrow(), Long.MAX_VALUE));
    assertTrue(DeletedTopic.keepsFiles(image, old));
    commit(grace.purge(image, old, Set.of("t")));
    assertFalse(DeletedTopic.keepsFiles(image, old));

    commit(mirrors.recopy(image, "old", found, Set.of(copy), nowMs - 1, nowMs, random));
    assertFalse("a restore moves the offsets", topic("t").ownsCommitAt(START_MS));
  }

  @Test
  public void aWarningAboutTombstonesStaysUntilAComparisonClearsIt() {
    mirror("t", 1, COMPACTED);
    commit(MirrorDecisions.noteLosses(image, "old", List.of(), List.of("t"), List.of(), nowMs));
    promote("t");
    assertTrue(topic("t").config().mayLackTombstones());
    commit(MirrorDecisions.noteLosses(image, "old", List.of(), List.of(), List.of("t"), nowMs));
    assertFalse(topic("t").config().mayLackTombstones());
  }

  @Test
  public void aclsFollowUntilAllMirrorsArePromoted() {
    AclBinding ofCluster = acl(ResourceType.CLUSTER, "kafka-cluster");
    AclBinding ofGroup = acl(ResourceType.GROUP, "g");
    commit(SecurityDecisions.createAcls(image, List.of(ofCluster)));
    assertEquals(Errors.NONE, start(true, Map.of()));
    copyAcls(acl(ResourceType.TOPIC, "t"));
    assertEquals(Errors.NONE, start(true, Map.of()));
    copyAcls(ofGroup, acl(ResourceType.USER, "User:bob"));
    promote(null);
    copyAcls();
    assertEquals(
        Set.of(ofCluster, ofGroup), Set.copyOf(image.security().acls().find(AclBindingFilter.ANY)));
    assertEquals(Errors.NONE, start(true, Map.of()));
  }

  @Test
  public void anUndeletedMirrorIsAnOrdinaryTopic() {
    start(false, Map.of("remote.storage.enable", "true"));
    reconcile(ofSource("t", 1, DAY));
    image =
        Images.after(
            image,
            new DeletionGrace(0, true)
                .begin(image, topics.delete(image, List.of(image.topic("t").id())), nowMs));
    NewTopic undelete =
        new NewTopic("t", -1, (short) -1, List.of(), Map.of(DeletedTopic.UNDELETE, ""));
    image = Images.after(image, topics.create(image, List.of(undelete), random));
    assertEquals(List.of(FIRST_EPOCH + 1), epochs("t"));
    assertTrue(MirrorTopic.find(image, "t").isEmpty());
  }

  private void announce(int node, int version) {
    image =
        image.apply(
            HiddenConfig.nodeVersion(node)
                .replacedBy(Optional.of(new NodeVersion(version, 0, Optional.empty()))));
  }

  private Errors commit(Proposal<Outcome> proposal) {
    image = Images.after(image, proposal);
    return proposal.reply().toError();
  }

  private Errors start(boolean acls, Map<String, String> settings) {
    return commit(
        SourceDecisions.start(
            image,
            rules,
            "old",
            "id",
            new MirrorOptions(".*", "excluded", ".*", acls, 0, settings, 0, false),
            nowMs));
  }

  private static SourceTopic ofSource(String name, int partitions, Map<String, String> settings) {
    return new SourceTopic(name, SOURCE_ID, partitions, 40, settings);
  }

  private void mirror(String name, int partitions, Map<String, String> settings) {
    start(false, Map.of());
    assertEquals(Errors.NONE, reconcile(ofSource(name, partitions, settings)));
  }

  private Errors reconcile(SourceTopic... found) {
    return commit(mirrors.reconcile(image, "old", List.of(found), nowMs, random));
  }

  private Errors promote(String pattern) {
    return commit(MirrorDecisions.promote(image, "old", Optional.ofNullable(pattern)));
  }

  private Errors grow(String name, int count) {
    return commit(
        topics
            .grow(image, List.of(new NewPartitions(name, count, Optional.empty())), random)
            .map(each -> each.get(0)));
  }

  private Errors alter(String setting, String value) {
    ConfigChange.Op op =
        new ConfigChange.Op(
            setting, value == null ? ConfigChange.Kind.DELETE : ConfigChange.Kind.SET, value);
    return ConfigVerdict.of(
            rules, image, new ConfigChange(TopicDecisions.resource("t"), false, List.of(op)))
        .outcome()
        .toError();
  }

  private void copyAcls(AclBinding... ofSource) {
    commit(SourceDecisions.copyAcls(image, "old", AclDifference.of(image, List.of(ofSource))));
  }

  private static AclBinding acl(ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:ann", "*", AclOperation.ALL, AclPermissionType.ALLOW));
  }

  private MirrorTopic topic(String name) {
    return MirrorTopic.find(image, name).orElseThrow();
  }

  private LogConfig logConfig(String name) {
    return LogConfig.of(topic(name).settings(), ConfigLayers.of(Map.of()));
  }

  private List<Integer> epochs(String name) {
    return image.topic(name).partitions().stream().map(PartitionImage::leaderEpoch).toList();
  }
}
