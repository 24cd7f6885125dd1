package milena.node.plugins;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.TestSettings;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.NewTopic;
import milena.metadata.decision.Policies;
import milena.metadata.decision.TopicDecisions;
import milena.metadata.decision.TopicDecisions.TopicDefaults;
import milena.testing.CombinedNode;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class QuotaPluginTest extends JUnitSuite {

  @Test
  public void aMissingPluginKeepsTheNodeFromStarting() {
    BrokerConfig config = CombinedNode.config("client.quota.callback.class=com.example.Missing");
    assertEquals(
        "client.quota.callback.class: there is no ClientQuotaCallback named com.example.Missing."
            + " Put its jar on the CLASSPATH.",
        Assert.assertThrows(StartFailure.class, () -> new QuotaPlugin(config)).getMessage());
  }

  @Test
  public void aPluginSeesWhereTheLeadersAre() {
    BrokerImage broker =
        new BrokerImage(
            1,
            1,
            new Uuid(1, 1),
            Map.of("PLAINTEXT", new Endpoint("here", 9092, "PLAINTEXT")),
            Optional.of("rack"),
            List.of(new Uuid(7, 7)),
            false,
            false);
    ClusterImage image = ClusterImage.EMPTY.apply(new BrokerRegistered(broker));
    NewTopic topic = new NewTopic("t", 2, (short) 1, List.of(), Map.of());
    for (MetadataEvent event :
        new TopicDecisions(new TopicDefaults(1, (short) 1), TestSettings.ANY_RULES, Policies.NONE)
            .create(image, List.of(topic), new Random(1))
            .events()) {
      image = image.apply(event);
    }
    Cluster cluster = QuotaPlugin.cluster(image, "PLAINTEXT");
    assertEquals(2, cluster.partitionCountForTopic("t").intValue());
    assertEquals(new Node(1, "here", 9092, "rack"), cluster.leaderFor(new TopicPartition("t", 1)));
  }
}
