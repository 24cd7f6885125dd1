package milena.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import milena.balancer.http.BalancerPage;
import milena.balancer.node.NodeBalancer;
import milena.client.BrokerClient;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.encryption.node.NodeEncryption;
import milena.encryption.runtime.KeySettings;
import milena.group.GroupPlugins;
import milena.http.console.ClusterAccess;
import milena.http.console.ConsolePage;
import milena.http.console.TopicSchemas;
import milena.kafka.api.ControllerClient;
import milena.metadata.ClusterImage;
import milena.metadata.decision.Policies;
import milena.mirror.http.MirrorPage;
import milena.mirror.node.NodeMirrors;
import milena.node.actors.NodeFeature;
import milena.node.actors.NodeGuardian;
import milena.node.plugins.ControllerPolicies;
import milena.node.plugins.NodeGroupPlugins;
import milena.node.settings.NodeConfig;
import milena.record.KeySource;
import milena.schemas.http.SchemaActions;
import milena.schemas.http.SchemasPage;
import milena.schemas.http.SubjectsPage;
import milena.schemas.http.UserSchemas;
import milena.schemas.node.NodeSchemas;
import milena.tiering.node.TieredStorage;
import milena.tiering.runtime.TierWork;

/**
 * Opens the optional features of one run of a node. A new {@link NodeFeature} needs one line in
 * {@link #open}.
 */
final class NodeFeatures {
  private final NodeConfig config;
  private final KeySettings keySettings;
  private final NodeSchemas schemas;
  private final List<NodeFeature> opened = new CopyOnWriteArrayList<>();

  /**
   * Parses the features' own settings, and opens nothing.
   *
   * @throws StartFailure when a setting is wrong
   */
  NodeFeatures(NodeConfig config) {
    this.config = config;
    this.keySettings = new KeySettings(config.local(), config.broker().layers().given());
    this.schemas = new NodeSchemas(config.schemaMaxBytes());
  }

  /**
   * Opens the enabled features, in the order in which they start and stop. If one fails to open,
   * {@link #all} has those that must be closed.
   *
   * @param image must not be called before the metadata log is being opened
   * @param controller blocks until the node is up
   */
  NodeGuardian.Features open(
      Supplier<ClusterImage> image,
      Supplier<ControllerClient> controller,
      CompletionStage<? extends BrokerClient> brokers) {
    BrokerConfig settings = config.broker();
    Policies policies = add(ControllerPolicies.load(settings)).policies();
    GroupPlugins groupPlugins = add(new NodeGroupPlugins(settings)).plugins();
    Optional<TierWork> tierWork = Optional.empty();
    if (settings.isBroker() ? settings.tier().isEnabled() : settings.tier().hasOwnStore()) {
      tierWork = Optional.of(add(new TieredStorage(config, image, controller)).work());
    }
    KeySource keys = KeySource.NONE;
    if (settings.isBroker()) {
      add(schemas);
      keys = add(new NodeEncryption(keySettings, tierWork.map(TierWork::store))).keys();
      add(new NodeBalancer(brokers));
      config.mirrorSources().ifPresent(directory -> add(new NodeMirrors(directory, brokers)));
    }
    if (config.showsJmx()) {
      add(new JmxMetrics());
    }
    return new NodeGuardian.Features(opened, policies, groupPlugins, tierWork, keys);
  }

  /** Pages exist on every broker, so that one without the feature can say what it lacks. */
  Map<String, ConsolePage> consolePages() {
    return Map.of(
        "mirrors",
        (cluster, self, query) -> MirrorPage.of(cluster, self, query),
        "balancer",
        (cluster, self, query) -> BalancerPage.of(cluster, self),
        "subjects",
        (cluster, self, query) -> SubjectsPage.of(new UserSchemas(cluster, schemas), query),
        "subject",
        (cluster, self, query) -> SchemasPage.ofSubject(new UserSchemas(cluster, schemas), query),
        "topic/schemas",
        (cluster, self, query) -> SchemasPage.of(cluster, new UserSchemas(cluster, schemas), query),
        "subject/check",
        (ConsolePage.Action)
            (cluster, query, body) ->
                new SchemaActions(schemas.get(), cluster, query, body).check(),
        "subject/register",
        (ConsolePage.Action)
            (cluster, query, body) ->
                new SchemaActions(schemas.get(), cluster, query, body).register(),
        "subject/config",
        (ConsolePage.Action)
            (cluster, query, body) ->
                new SchemaActions(schemas.get(), cluster, query, body).configure());
  }

  /** Returns the schemas for one request to the console's own pages. */
  TopicSchemas topicSchemas(ClusterAccess cluster) {
    return new UserSchemas(cluster, schemas);
  }

  private <F extends NodeFeature> F add(F feature) {
    opened.add(feature);
    return feature;
  }

  List<NodeFeature> all() {
    return opened;
  }
}
