package milena.metadata.decision;

import static milena.common.config.LogConfig.ENCRYPTION_KEY;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Random;
import milena.common.Outcome;
import milena.common.config.BrokerConfig;
import milena.common.config.ConfigRules;
import milena.common.config.SettingsRules;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigChange.Kind;
import milena.metadata.ConfigChange.Op;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.MemberNode;
import milena.metadata.NewTopic;
import milena.metadata.keys.KeyNames;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A setting names only a key that all brokers have, and only when all nodes know keys. */
public class KeyDecisionsTest extends JUnitSuite {
  private static final ConfigResource TOPIC = new ConfigResource(Type.TOPIC, "t");
  private static final ConfigResource CLUSTER = new ConfigResource(Type.BROKER, "");
  private static final Map<String, String> SHOP = Map.of("shop", "00000000000000aa");
  static final ConfigRules RULES =
      new SettingsRules(
          BrokerConfig.parse(
                  Map.of(
                      "process.roles", "broker,controller",
                      "node.id", "1",
                      "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093",
                      "controller.listener.names", "CONTROLLER",
                      "controller.quorum.voters", "1@localhost:9093"))
              .config());

  private ClusterImage image = Images.withTopic(Images.brokers(3), "t", Images.partition(1));

  @Before
  public void allBrokersHaveTheKey() {
    for (int broker = 1; broker <= 3; broker++) {
      run(broker, FormatVersion.LATEST);
      announce(broker, SHOP, false);
    }
  }

  @Test
  public void aBrokerWithoutTheKeyIsNamed() {
    announce(3, Map.of("other", "00000000000000bb"), false);
    assertRejectedEverywhere(Errors.INVALID_CONFIG, "on these brokers: 3.");
  }

  @Test
  public void aNameMustMeanTheSameKeyOnAllBrokers() {
    announce(2, Map.of("shop", "00000000000000bb"), false);
    assertRejectedEverywhere(
        Errors.INVALID_CONFIG,
        "00000000000000aa on the brokers [1, 3], 00000000000000bb on the brokers [2]");
  }

  @Test
  public void theDefaultInANodesFileBringsKeysIntoUse() {
    assertFalse(AnnouncedKeys.isInUse(image));
    assertTrue(announce(1, SHOP, true).ok());
    assertTrue(AnnouncedKeys.isInUse(image));
  }

  @Test
  public void aKeyThatWentMissingBlocksNoOtherChange() {
    assertTrue(alter(TOPIC, false, ENCRYPTION_KEY, "shop").ok());
    announce(3, Map.of(), false);
    assertTrue(alter(TOPIC, false, "retention.ms", "5").ok());
    assertTrue(alter(TOPIC, false, ENCRYPTION_KEY, "").ok());
  }

  @Test
  public void internalTopicsAndSingleBrokersTakeNoKey() {
    assertEquals(Errors.INVALID_CONFIG, create("__consumer_offsets").toError());
    ConfigResource broker = new ConfigResource(Type.BROKER, "2");
    assertEquals(Errors.INVALID_CONFIG, alter(broker, false, ENCRYPTION_KEY, "shop").toError());
    assertTrue(create("new").ok());
    assertTrue(AnnouncedKeys.isInUse(image));
  }

  @Test
  public void aNameGetsAnotherKeyOnlyWhenAllBrokersAccountForTheOldKey() {
    String other = "00000000000000bb";
    assertTrue(alter(TOPIC, false, ENCRYPTION_KEY, "shop").ok());
    for (int broker = 1; broker <= 3; broker++) {
      announce(broker, Map.of("shop", other), false);
    }
    assertEquals(Errors.INVALID_CONFIG, create("new").toError());
    announce(1, Map.of("shop", other, "old", SHOP.get("shop")), false);
    announce(2, Map.of("shop", other, "old", SHOP.get("shop")), false);
    assertEquals(SHOP, KeyNames.bound(image));
    announce(3, Map.of("shop", other, AnnouncedKeys.erased(SHOP.get("shop")), ""), false);
    assertEquals(Map.of("shop", other), KeyNames.bound(image));
  }

  @Test
  public void aNameThatAnEarlierReleaseUsedIsBoundToTheKeyThatItAnnounced() {
    assertTrue(alter(TOPIC, false, ENCRYPTION_KEY, "shop").ok());
    image = image.apply(HiddenConfig.KEY_BINDINGS.replacedBy(Map.of()));
    announce(1, Map.of("shop", "00000000000000bb"), false);
    assertEquals(SHOP, KeyNames.bound(image));
  }

  @Test
  public void alterConfigsKeepsTheKeyUnlessItNamesTheSetting() {
    for (ConfigResource resource : List.of(TOPIC, CLUSTER)) {
      assertTrue(alter(resource, false, ENCRYPTION_KEY, "shop").ok());
      assertTrue(alter(resource, true, "compression.type", "lz4").ok());
      assertEquals("shop", image.config(resource).get(ENCRYPTION_KEY));
      assertTrue(alter(resource, true, ENCRYPTION_KEY, "").ok());
      assertEquals(Map.of(ENCRYPTION_KEY, ""), image.config(resource));
    }
  }

  private void assertRejectedEverywhere(Errors error, String words) {
    for (Outcome outcome :
        List.of(
            create("new"),
            alter(TOPIC, false, ENCRYPTION_KEY, "shop"),
            alter(TOPIC, true, ENCRYPTION_KEY, " shop "),
            alter(CLUSTER, false, ENCRYPTION_KEY, "shop"))) {
      assertEquals(error, outcome.toError());
      assertTrue(outcome.message(), outcome.message().contains(words));
    }
    assertFalse(AnnouncedKeys.isInUse(image));
  }

  private void run(int node, int version) {
    MemberNode run = new MemberNode(node, "host", 9093, image.lastSequence(), true);
    commit(MembershipDecisions.announce(image, run, version, NodeSessions.Claim.GRANTED));
  }

  private Outcome announce(int broker, Map<String, String> ids, boolean begins) {
    return commit(KeyDecisions.announce(image, broker, ids, begins));
  }

  private Outcome create(String name) {
    NewTopic topic = new NewTopic(name, 1, (short) 1, List.of(), Map.of(ENCRYPTION_KEY, "shop"));
    TopicDecisions topics =
        new TopicDecisions(new TopicDecisions.TopicDefaults(1, (short) 1), RULES, Policies.NONE);
    return commit(topics.create(image, List.of(topic), new Random(1))).get(0).outcome();
  }

  private Outcome alter(ConfigResource resource, boolean replace, String name, String value) {
    ConfigChange change =
        new ConfigChange(resource, replace, List.of(new Op(name, Kind.SET, value)));
    ConfigDecisions configs =
        new ConfigDecisions(RULES, new ElectionRules(1, false), Policies.NONE);
    return commit(configs.alter(image, List.of(change))).get(0).outcome();
  }

  private <R> R commit(Proposal<R> proposal) {
    image = Images.after(image, proposal);
    return proposal.reply();
  }
}
