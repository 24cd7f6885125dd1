package milena.node.plugins;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ListenerView;
import milena.kafka.server.KafkaServer;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the client quota callback ({@code client.quota.callback.class}), if one is configured. */
public final class QuotaPlugin implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private final Optional<ClientQuotaCallback> plugin;
  private final String listener;

  /**
   * @throws StartFailure when it can't be loaded
   */
  public QuotaPlugin(BrokerConfig config) {
    this.plugin =
        ConfiguredPlugins.load(config, "client.quota.callback.class", ClientQuotaCallback.class);
    this.listener = config.listeners().interBroker();
  }

  /** Lets the plugin choose the quotas of a server's clients, and tells it of the cluster. */
  public void start(KafkaServer server, ImageSource images) {
    plugin.ifPresent(
        choosing -> {
          images.subscribe(
              (old, now) -> {
                if (old.brokers() != now.brokers() || old.topics() != now.topics()) {
                  tell(choosing, cluster(now, listener));
                }
              });
          server.letChooseQuotas(choosing);
        });
  }

  /** Runs in the actor that publishes the metadata, which a plugin's failure must not stop. */
  @SuppressWarnings("removal") // Plugins of today need it, and Kafka 4.4 still calls it.
  private static void tell(ClientQuotaCallback plugin, Cluster cluster) {
    try {
      plugin.updateClusterMetadata(cluster);
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      LOG.error("The quota plugin failed to update its cluster metadata.", e);
    }
  }

  /** The cluster as clients of a listener see it. */
  static Cluster cluster(ClusterImage image, String listener) {
    Map<Integer, Node> nodes = new HashMap<>();
    for (BrokerImage broker : new ListenerView(image, listener).liveBrokers()) {
      Endpoint endpoint = broker.listeners().get(listener);
      nodes.put(
          broker.id(),
          new Node(broker.id(), endpoint.host(), endpoint.port(), broker.rack().orElse(null)));
    }
    List<PartitionInfo> partitions = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        PartitionImage partition = topic.partition(i);
        partitions.add(
            new PartitionInfo(
                topic.name(),
                i,
                nodes.get(partition.leader()),
                nodes(partition.replicas(), nodes),
                nodes(partition.isr(), nodes)));
      }
    }
    return new Cluster(
        image.clusterId().orElse(null), nodes.values(), partitions, Set.of(), Set.of());
  }

  private static Node[] nodes(List<Integer> ids, Map<Integer, Node> nodes) {
    return ids.stream()
        .map(id -> nodes.getOrDefault(id, new Node(id, "", -1)))
        .toArray(Node[]::new);
  }

  @Override
  public void close() {
    plugin.ifPresent(each -> Utils.closeQuietly(each::close, "quota plugin"));
  }
}
