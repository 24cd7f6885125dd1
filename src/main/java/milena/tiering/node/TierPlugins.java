package milena.tiering.node;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.CodeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import milena.broker.partition.PartitionRegistry;
import milena.common.StartFailure;
import milena.common.TopicIdPartition;
import milena.common.config.BrokerConfig;
import milena.common.config.TierStore;
import milena.kafka.authentication.SecurityValues;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.node.plugins.ConfiguredPlugins;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.plugin.PluginClassLoader;
import milena.tiering.store.plugin.PluginSegments;
import milena.tiering.store.plugin.TierPlugin;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * Loads a broker's two tiered storage plugins, and configures them as Apache Kafka does. Each
 * method throws a {@link StartFailure} when a plugin can't be used.
 */
public final class TierPlugins {
  private static final String STORAGE = "remote.log.storage.manager.";
  private static final String METADATA = "remote.log.metadata.manager.";
  private static final String CLIENT = "remote.log.metadata.common.client.";
  private static final String TOPIC = "remote.log.metadata.topic.";
  private static final Duration CALL_LIMIT = Duration.ofMinutes(1);

  private final BrokerConfig config;
  private final TierStore.Plugins named;
  private final TierPlugin<RemoteStorageManager> storage;
  private final TierPlugin<RemoteLogMetadataManager> metadata;
  private PluginSegments segments;

  /** The metadata plugin's settings, which are known once the broker serves clients. */
  private volatile Map<String, Object> ofMetadata;

  /** Finds the classes that a broker's settings name, and runs none of their code. */
  public static Optional<TierPlugins> find(BrokerConfig config) {
    if (!(config.isBroker()
        && config.tier().store().orElse(null) instanceof TierStore.Plugins it)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new TierPlugins(config, it));
    } catch (NoClassDefFoundError e) {
      throw new StartFailure(
          "Tiered storage plugins need org.apache.kafka:kafka-storage-api: add it to"
              + " this application.",
          e);
    }
  }

  private TierPlugins(BrokerConfig config, TierStore.Plugins named) {
    this.config = config;
    this.named = named;
    this.storage =
        find(STORAGE, named.segments(), RemoteStorageManager.class, () -> given(named.segments()));
    this.metadata =
        find(METADATA, named.metadata(), RemoteLogMetadataManager.class, () -> ofMetadata);
    named.listener().ifPresent(this::listener);
  }

  private static <T extends Configurable & Closeable> TierPlugin<T> find(
      String prefix, TierStore.Plugin plugin, Class<T> type, Supplier<Map<String, Object>> given) {
    String setting = prefix + "class.name";
    try {
      PluginClassLoader loader =
          new PluginClassLoader(
              plugin.classPath().orElse(""), Utils.getContextOrKafkaClassLoader(), kafkasJars());
      Class<? extends T> found = loader.loadClass(plugin.className()).asSubclass(type);
      return new TierPlugin<>(
          plugin.className(), loader, () -> configured(Utils.newInstance(found), setting, given));
    } catch (ClassNotFoundException | ClassCastException e) {
      throw new StartFailure(
          "%s: there is no %s named %s. Name its jars in %sclass.path."
              .formatted(setting, type.getSimpleName(), plugin, prefix),
          e);
    } catch (IOException | URISyntaxException | IllegalArgumentException | LinkageError e) {
      throw new StartFailure(
          "%s: %s can't be loaded: %s".formatted(setting, plugin, SecurityValues.reason(e)), e);
    }
  }

  /** Milena's archive has the jars of Kafka's broker, with its topic-based plugin, for tools. */
  private static String kafkasJars() throws URISyntaxException {
    CodeSource own = TierPlugins.class.getProtectionDomain().getCodeSource();
    boolean isFile = own != null && own.getLocation().getProtocol().equals("file");
    return isFile
        ? Path.of(own.getLocation().toURI()).resolveSibling("lib/tools") + File.separator + "*"
        : "";
  }

  private static <T extends Configurable & Closeable> T configured(
      T plugin, String setting, Supplier<Map<String, Object>> given) {
    try {
      plugin.configure(new HashMap<>(given.get()));
      ConfiguredPlugins.showMetrics(plugin, setting);
      return plugin;
    } catch (Throwable e) {
      Utils.closeQuietly(plugin, setting);
      throw e;
    }
  }

  private Map<String, Object> given(TierStore.Plugin plugin) {
    Map<String, Object> settings = new HashMap<>(plugin.settings());
    settings.put("broker.id", config.nodeId());
    settings.put("node.id", config.nodeId());
    return settings;
  }

  /** The name that the node has for this listener. */
  private String listener(String name) {
    return config.listeners().toAdvertise(Map.of(), "").keySet().stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(
            () ->
                new StartFailure(
                    METADATA + "listener.name: this broker advertises no listener " + name + "."));
  }

  /** Starts the storage plugin. The caller closes remote storage, and both plugins with it. */
  public SegmentStore open() {
    try {
      segments =
          new PluginSegments(
              storage,
              metadata,
              new PluginSegments.Settings(
                  config.nodeId(),
                  config.directories().logs(),
                  named.maxCustomBytes(),
                  CALL_LIMIT,
                  Duration.ofMillis(config.tier().tickMs())));
      return segments;
    } catch (IOException e) {
      throw new StartFailure(STORAGE + "class.name: " + e.getMessage() + ".", e);
    }
  }

  /**
   * Starts the metadata plugin, once the broker serves clients.
   *
   * @param advertised the broker's listeners, by name
   */
  public void start(
      Supplier<ClusterImage> images, PartitionRegistry replicas, Map<String, Endpoint> advertised) {
    ofMetadata = metadataSettings(images.get().clusterId().orElseThrow(), advertised);
    try {
      segments.start(
          images,
          partition ->
              Optional.ofNullable(
                      replicas.find(new TopicIdPartition(partition.topicId(), partition.index())))
                  .map(replica -> replica.view().log()));
    } catch (IOException e) {
      throw new StartFailure(METADATA + "class.name: " + e.getMessage() + ".", e);
    }
  }

  /**
   * Kafka's own plugin gets two defaults that it lacks there: the brokers' own listener, and as
   * many replicas as the groups' offsets have, so that it starts on a single node, too.
   */
  private Map<String, Object> metadataSettings(String clusterId, Map<String, Endpoint> advertised) {
    Map<String, Object> settings = given(named.metadata());
    settings.put("cluster.id", clusterId);
    settings.put("log.dir", config.directories().logs().get(0).toString());
    Optional<String> listener = named.listener();
    if (metadata.name().endsWith(".TopicBasedRemoteLogMetadataManager")) {
      if (listener.isEmpty() && !settings.containsKey(CLIENT + "bootstrap.servers")) {
        listener = Optional.of(config.listeners().interBroker());
      }
      int replicas = config.offsetsTopic().replicationFactor();
      if (settings.putIfAbsent(TOPIC + "replication.factor", "" + replicas) == null) {
        settings.putIfAbsent(TOPIC + "min.isr", replicas < 3 ? "1" : "2");
      }
    }
    if (listener.isPresent()) {
      Endpoint at = advertised.get(listener(listener.get()));
      settings.putIfAbsent(CLIENT + "bootstrap.servers", Utils.formatAddress(at.host(), at.port()));
      settings.putIfAbsent(CLIENT + "security.protocol", at.securityProtocol());
    }
    return settings;
  }
}
