package milena.node.plugins;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import milena.common.Outcome;
import milena.common.StartFailure;
import milena.common.config.TestSettings;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.NewTopic;
import milena.metadata.decision.ConfigDecisions;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Policies;
import milena.metadata.decision.TopicDecisions;
import milena.metadata.decision.TopicDecisions.TopicDefaults;
import milena.node.Warnings;
import milena.testing.CombinedNode;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Policies written for Apache Kafka. */
public class PolicyPluginsTest extends JUnitSuite {
  private static final String CREATION = "create.topic.policy.class.name";
  private static final String ALTERATION = "alter.config.policy.class.name";

  /** Requires as many partitions as the node's settings say. */
  public static final class FewPartitions implements CreateTopicPolicy {
    private int most;

    @Override
    public void configure(Map<String, ?> configs) {
      most = Integer.parseInt((String) configs.get("few.partitions"));
    }

    @Override
    public void validate(RequestMetadata topic) {
      if (topic.numPartitions() > most) {
        throw new PolicyViolationException(topic.topic() + " is too wide");
      }
    }

    @Override
    public void close() {}
  }

  public static final class KeepsRetention implements AlterConfigPolicy {
    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void validate(RequestMetadata change) {
      if (change.configs().containsKey("retention.ms")) {
        throw new PolicyViolationException("Retention is the operator's");
      }
    }

    @Override
    public void close() {}
  }

  private static Policies load(String setting, String policy) {
    return ControllerPolicies.load(CombinedNode.config("few.partitions=3", setting + "=" + policy))
        .policies();
  }

  @Test
  public void aBrokerStartsWithoutAReplicaSelectorThatCannotBeLoaded() {
    for (String name : List.of("a.B", KeepsRetention.class.getName())) {
      var config = CombinedNode.config("replica.selector.class=" + name);
      try (Warnings warnings = new Warnings("milena.node")) {
        assertEquals(Optional.empty(), ConfiguredPlugins.replicaSelector(config));
        assertEquals(1, warnings.containing("read from the leader").size());
      }
    }
  }

  private static ClusterImage oneBroker() {
    BrokerImage broker =
        new BrokerImage(
            1,
            1,
            new Uuid(1, 1),
            Map.of(),
            Optional.empty(),
            List.of(new Uuid(7, 7)),
            false,
            false);
    return ClusterImage.EMPTY.apply(new BrokerRegistered(broker));
  }

  private static Outcome create(Policies policies, int partitions, Map<String, String> configs) {
    NewTopic topic = new NewTopic("t", partitions, (short) 1, List.of(), configs);
    return new TopicDecisions(new TopicDefaults(1, (short) 1), TestSettings.ANY_RULES, policies)
        .create(oneBroker(), List.of(topic), new Random(1))
        .reply()
        .get(0)
        .outcome();
  }

  @Test
  public void aPolicyRejectsTopics() {
    Policies policies = load(CREATION, FewPartitions.class.getName());
    assertTrue(create(policies, 3, Map.of()).ok());
    assertEquals(
        Outcome.of(Errors.POLICY_VIOLATION, "t is too wide"), create(policies, 4, Map.of()));
  }

  @Test
  public void aPolicyRejectsSettingsOfNewTopicsAndChanges() {
    Policies policies = load(ALTERATION, KeepsRetention.class.getName());
    assertEquals(
        Errors.POLICY_VIOLATION, create(policies, 1, Map.of("retention.ms", "1")).toError());
    ConfigDecisions configs =
        new ConfigDecisions(TestSettings.ANY_RULES, new ElectionRules(1, false), policies);
    assertEquals(Errors.NONE, alter(configs, "segment.ms"));
    assertEquals(Errors.POLICY_VIOLATION, alter(configs, "retention.ms"));
  }

  private static Errors alter(ConfigDecisions configs, String name) {
    ConfigResource everyBroker = new ConfigResource(ConfigResource.Type.BROKER, "");
    var op = new ConfigChange.Op(name, ConfigChange.Kind.SET, "5");
    return configs
        .alter(oneBroker(), List.of(new ConfigChange(everyBroker, false, List.of(op))))
        .reply()
        .get(0)
        .outcome()
        .toError();
  }

  @Test
  public void whatCantBeLoadedIsNamed() {
    StartFailure missing =
        Assert.assertThrows(StartFailure.class, () -> load(CREATION, "com.example.Missing"));
    assertEquals(
        "create.topic.policy.class.name: there is no CreateTopicPolicy named com.example.Missing."
            + " Put its jar on the CLASSPATH.",
        missing.getMessage());
    Assert.assertThrows(StartFailure.class, () -> load(CREATION, KeepsRetention.class.getName()));
  }
}
