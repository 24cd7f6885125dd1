package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.ConfigRules;
import milena.common.config.SettingsRules;
import milena.common.config.TestSettings;
import milena.common.config.TierConfig;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigChange.Kind;
import milena.metadata.ConfigChange.Op;
import milena.metadata.DeletedTopic;
import milena.metadata.FormatVersion;
import milena.metadata.Images;
import milena.metadata.MemberNode;
import milena.metadata.NewTopic;
import milena.metadata.TopicImage;
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.ReplicaState;
import milena.metadata.recovery.Truncation.Verdict;
import milena.metadata.recovery.TruncationRules;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The controller lets a topic be tiered only with fitting settings, and if all nodes can tier. */
public class TieredTopicsTest extends JUnitSuite {
  /** The version that nodes without tiered storage announce at most. It is built into them. */
  private static final int BEFORE_TIERING = 7;

  private static final ConfigResource TOPIC = new ConfigResource(Type.TOPIC, "t");
  private static final ConfigResource CLUSTER = new ConfigResource(Type.BROKER, "");
  private static final String ON = "remote.storage.enable=true";

  private ConfigRules rules =
      new SettingsRules(TestSettings.broker(Map.of(TierConfig.STORE, "/tier")));
  private ClusterImage image = Images.withTopic(Images.brokers(2), "t", Images.partition(1));

  @Before
  public void allNodesCanTier() {
    run(1, FormatVersion.LATEST);
    run(2, FormatVersion.LATEST);
  }

  @Test
  public void theControllerNeedsAStore() {
    rules = new SettingsRules(TestSettings.broker(Map.of()));
    assertRejectedEverywhere("the controller has none", ON + " cleanup.policy=compact");
  }

  @Test
  public void errorsComeInKafkasOrder() {
    List<List<String>> errors =
        List.of(
            List.of("cleanup.policy=compact,delete", "can't be compacted"),
            List.of("retention.bytes=5", "local.retention.bytes (10) keeps more"),
            List.of("retention.ms=5", "local.retention.ms (10) keeps more"),
            List.of("remote.copy.lag.bytes=11", "remote.copy.lag.bytes (11) is larger"),
            List.of("remote.copy.lag.ms=11", "remote.copy.lag.ms (11) is larger"),
            List.of("remote.log.copy.disable=true", "must be -2, or the same"));
    String settings = ON + " local.retention.bytes=10 local.retention.ms=10";
    assertTrue(create("fine", settings).ok());
    for (int i = errors.size() - 1; i >= 0; i--) {
      settings += " " + errors.get(i).get(0);
      assertRejectedEverywhere(errors.get(i).get(1), settings);
    }
  }

  @Test
  public void limitsMayBeEqualOrAbsentAndBindOnlyTieredTopics() {
    assertTrue(create("a", ON + " retention.ms=5 local.retention.ms=5 remote.copy.lag.ms=5").ok());
    assertTrue(create("b", ON + " retention.ms=-1 local.retention.ms=-1 cleanup.policy=").ok());
    assertTrue(create("c", ON + " remote.log.copy.disable=true local.retention.bytes=-1").ok());
    assertTrue(create("d", "retention.ms=5 local.retention.ms=6").ok());
    assertRejectedEverywhere("(-1) keeps more", ON + " local.retention.ms=-1");
  }

  @Test
  public void theClustersDefaultsCount() {
    assertTrue(alter(CLUSTER, false, "log.local.retention.ms=10").ok());
    assertRejectedEverywhere("local.retention.ms (10) keeps more", ON + " retention.ms=5");
    assertRejected(
        Errors.INVALID_REQUEST,
        "log.local.retention.ms (10) keeps more than log.retention.ms (5)",
        alter(CLUSTER, false, "log.retention.ms=5"));
  }

  @Test
  public void internalTopicsAreNeverTiered() {
    for (String name : List.of("__share_group_state", "__remote_log_metadata")) {
      assertRejected(Errors.INVALID_CONFIG, "internal topic", create(name, ON));
      assertTrue(create(name, "remote.storage.enable=false").ok());
    }
  }

  @Test
  public void switchingOffNeedsConsentToTheDeletion() {
    assertTrue(alter(TOPIC, false, ON).ok());
    String consent = "remote.log.delete.on.disable=true";
    assertRejected(
        Errors.INVALID_CONFIG, consent, alter(TOPIC, false, "remote.storage.enable=false"));
    assertRejected(Errors.INVALID_CONFIG, consent, alter(TOPIC, true, "retention.ms=5"));
    assertTrue(alter(TOPIC, false, "remote.storage.enable=false " + consent).ok());
  }

  @Test
  public void undeletingWithTieringOffIsRejectedAndKeepsTheGracePeriod() {
    deleteTiered();
    String off = DeletedTopic.UNDELETE + "= remote.storage.enable=false";
    assertRejected(Errors.INVALID_CONFIG, "would be deleted", create("t", off));
    assertTrue(create("t", DeletedTopic.UNDELETE + "=").ok());
  }

  @Test
  public void aReplicaThatMissedTheDeletionDoesNotStopTheUndeletedPartition() {
    int oldEpoch = image.topic("t").partition(0).leaderEpoch();
    deleteTiered();
    assertTrue(create("t", DeletedTopic.UNDELETE + "=").ok());
    TopicImage topic = image.topic("t");
    TruncationRules returning =
        new TruncationRules(
            2,
            new ReplicaState.Intact(),
            RecoveryCodec.read(image, new TopicIdPartition(topic.id(), 0)));
    var neverUploaded = new TruncationRules.Own(0, 350, oldEpoch, 350, -1, false);
    var leaders = new TruncationRules.Leaders(0, 1_000_000_300, TruncationRules.Fit.DIVERGES, 300);
    assertEquals(Verdict.SET_ASIDE_AS_LOST, returning.decide(neverUploaded, leaders).verdict());
  }

  @Test
  public void thePluginsSegmentListIsKeptWhileATopicIsTiered() {
    ConfigResource list = new ConfigResource(Type.TOPIC, TierConfig.METADATA_TOPIC);
    assertTrue(create(list.name(), "retention.ms=-1").ok());
    var ids = List.of(image.topic(list.name()).id());
    assertTrue(topics().delete(image, ids).reply().get(0).ok());
    assertTrue(alter(TOPIC, false, ON).ok());
    assertRejected(Errors.POLICY_VIOLATION, "tiering", topics().delete(image, ids).reply().get(0));
    assertRejected(Errors.POLICY_VIOLATION, "tiering", alter(list, false, "retention.ms=1"));
    assertTrue(alter(list, false, "retention.ms=-1 segment.ms=5000").ok());
  }

  private void deleteTiered() {
    assertTrue(alter(TOPIC, false, ON).ok());
    commit(
        new DeletionGrace(0, true)
            .begin(image, topics().delete(image, List.of(image.topic("t").id())), 0));
  }

  private TopicDecisions topics() {
    return new TopicDecisions(new TopicDecisions.TopicDefaults(1, (short) 1), rules, Policies.NONE);
  }

  private void assertRejectedEverywhere(String words, String settings) {
    assertRejected(Errors.INVALID_CONFIG, words, create("new", settings));
    assertRejected(Errors.INVALID_CONFIG, words, alter(TOPIC, false, settings));
    assertRejected(Errors.INVALID_CONFIG, words, alter(TOPIC, true, settings));
  }

  private static void assertRejected(Errors error, String words, Outcome outcome) {
    assertEquals(words, error, outcome.toError());
    assertTrue(outcome.message(), outcome.message().contains(words));
  }

  private Outcome run(int node, int version) {
    MemberNode run = new MemberNode(node, "host", 9093, image.lastSequence(), true);
    return commit(MembershipDecisions.announce(image, run, version, NodeSessions.Claim.GRANTED));
  }

  private Outcome create(String name, String settings) {
    Map<String, String> own = new HashMap<>();
    ops(settings).forEach(op -> own.put(op.name(), op.value()));
    NewTopic topic = new NewTopic(name, 1, (short) 1, List.of(), own);
    return commit(topics().create(image, List.of(topic), new Random(1))).get(0).outcome();
  }

  private Outcome alter(ConfigResource resource, boolean replace, String settings) {
    ConfigChange change = new ConfigChange(resource, replace, ops(settings));
    ConfigDecisions configs =
        new ConfigDecisions(rules, new ElectionRules(1, false), Policies.NONE);
    return commit(configs.alter(image, List.of(change))).get(0).outcome();
  }

  /** Reads {@code name=value} pairs with spaces between them. */
  private static List<Op> ops(String settings) {
    return Stream.of(settings.split(" "))
        .map(pair -> pair.split("=", 2))
        .map(pair -> new Op(pair[0], Kind.SET, pair[1]))
        .toList();
  }

  private <R> R commit(Proposal<R> proposal) {
    image = Images.after(image, proposal);
    return proposal.reply();
  }
}
