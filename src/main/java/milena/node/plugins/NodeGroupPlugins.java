package milena.node.plugins;

import static milena.group.GroupPlugins.BUILT_IN;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.group.GroupPlugins;
import milena.group.consumer.assignor.Assignor;
import milena.group.modern.Assignors;
import milena.group.sharemembers.ShareAssignor;
import milena.group.streams.DescriptionStore;
import milena.group.streams.TaskAssignor;
import milena.node.actors.NodeFeature;

/**
 * Loads the configured assignors and the topology description plugin. Kafka's plugin interfaces are
 * loaded only if a plugin is configured. A controller loads only the assignors of streams groups,
 * whose names it validates in group configs.
 */
public final class NodeGroupPlugins implements NodeFeature {
  /** Kafka's plugin for tests. A node does the same without it. */
  private static final String IN_MEMORY =
      "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin";

  private final BrokerConfig config;
  private final List<Runnable> closers = new ArrayList<>();
  private final GroupPlugins plugins;

  /**
   * @throws StartFailure when one can't be used
   */
  public NodeGroupPlugins(BrokerConfig config) {
    this.config = config;
    try {
      Assignors<Assignor> consumer = config.isBroker() ? forConsumers() : BUILT_IN.consumer();
      Assignors<ShareAssignor> share = config.isBroker() ? forShareGroups() : BUILT_IN.share();
      Assignors<TaskAssignor> streams = forStreamsGroups();
      boolean hasOwnAssignor = !closers.isEmpty();
      this.plugins = new GroupPlugins(consumer, share, streams, hasOwnAssignor, descriptions());
    } catch (StartFailure e) {
      stop();
      throw e;
    }
  }

  // These have lambdas, since a method reference would load its class at once.

  private Assignors<Assignor> forConsumers() {
    return loader("group.consumer.assignors")
        .assignors(
            BUILT_IN.consumer(), (loader, name) -> PartitionPlugin.forConsumers(loader, name));
  }

  private Assignors<ShareAssignor> forShareGroups() {
    GroupPluginLoader ofSetting = loader("group.share.assignors");
    Assignors<ShareAssignor> all =
        ofSetting.assignors(
            BUILT_IN.share(), (loader, name) -> PartitionPlugin.forShareGroups(loader, name));
    if (all.names().size() > 1) {
      throw ofSetting.rejection("it must name one assignor, not " + all.names().size());
    }
    return all;
  }

  private Assignors<TaskAssignor> forStreamsGroups() {
    return loader("group.streams.assignors")
        .assignors(BUILT_IN.streams(), (loader, name) -> TaskPlugin.load(loader, name));
  }

  private Optional<DescriptionStore> descriptions() {
    GroupPluginLoader loader = loader("group.streams.topology.description.plugin.class");
    return config
        .layers()
        .optional(loader.setting())
        .filter(name -> config.isBroker() && !name.equals(IN_MEMORY))
        .map(name -> loader.starting(name, () -> DescriptionPlugin.load(loader, name)));
  }

  private GroupPluginLoader loader(String setting) {
    return new GroupPluginLoader(config, setting, closers);
  }

  public GroupPlugins plugins() {
    return plugins;
  }

  @Override
  public void stop() {
    closers.forEach(Runnable::run);
  }
}
