package milena.node.plugins;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.kafka.authentication.SecurityValues;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads and configures plugins in the same way as Apache Kafka. */
public final class ConfiguredPlugins {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");
  private static final String SELECTOR = "replica.selector.class";

  private ConfiguredPlugins() {}

  /** Empty if it can't be loaded: earlier releases started with any class name here. */
  public static Optional<ReplicaSelector> replicaSelector(BrokerConfig config) {
    try {
      return load(config, SELECTOR, ReplicaSelector.class);
    } catch (StartFailure e) {
      LOG.warn("{}", withoutSelector(e));
      return Optional.empty();
    }
  }

  /** Warns if a broker's replica selector is not on the class path. Creates no instance. */
  public static Optional<String> checkReplicaSelector(BrokerConfig config) {
    try {
      if (config.isBroker()) {
        config
            .layers()
            .optional(SELECTOR)
            .ifPresent(name -> find(SELECTOR, name, ReplicaSelector.class));
      }
      return Optional.empty();
    } catch (StartFailure e) {
      return Optional.of(withoutSelector(e));
    }
  }

  private static String withoutSelector(StartFailure failure) {
    return failure.getMessage().replaceFirst("\\.?$", ".")
        + " The setting has no effect, and consumers read from the leader.";
  }

  static <T extends Configurable> Optional<T> load(
      BrokerConfig config, String setting, Class<T> type) {
    return config.layers().optional(setting).map(name -> load(config, setting, name, type));
  }

  /**
   * Loads and configures the plugin that a setting names.
   *
   * @throws StartFailure when that fails
   */
  static <T> T load(BrokerConfig config, String setting, String name, Class<T> type) {
    try {
      T plugin = Utils.newInstance(find(setting, name, type));
      Map<String, Object> settings = new HashMap<>(config.layers().given());
      settings.put("node.id", Integer.toString(config.nodeId()));
      settings.put("broker.id", Integer.toString(config.nodeId()));
      if (plugin instanceof Configurable configurable) {
        configurable.configure(settings);
      }
      if (plugin instanceof Monitorable) {
        Plugin.wrapInstance(plugin, shownByJmx(), setting, "role", "broker");
      }
      if (type != MetricsReporter.class
          && plugin instanceof Reconfigurable changing
          && !changing.reconfigurableConfigs().isEmpty()) {
        LOG.warn(
            "{}: {} gets its settings from the node's file only, not those set at run time.",
            setting,
            name);
      }
      return plugin;
    } catch (StartFailure e) {
      throw e;
    } catch (Throwable e) { // other languages throw checked exceptions without saying so
      throw failure(setting, name, e);
    }
  }

  private static <T> Class<? extends T> find(String setting, String name, Class<T> type) {
    try {
      return Utils.loadClass(name, type);
    } catch (ClassNotFoundException | ClassCastException e) {
      throw new StartFailure(
          "%s: there is no %s named %s. Put its jar on the CLASSPATH."
              .formatted(setting, type.getSimpleName(), name),
          e);
    } catch (LinkageError e) {
      throw failure(setting, name, e);
    }
  }

  /** For a plugin that only brokers have, which Kafka's metrics name without a role. */
  public static void showMetrics(Object plugin, String setting) {
    if (plugin instanceof Monitorable) {
      Plugin.wrapInstance(plugin, shownByJmx(), setting);
    }
  }

  /** Takes the metrics that a plugin has of its own. */
  private static Metrics shownByJmx() {
    return new Metrics(
        new MetricConfig(),
        new ArrayList<>(List.of(new JmxReporter())),
        Time.SYSTEM,
        new KafkaMetricsContext("kafka.server"));
  }

  static StartFailure failure(String setting, String name, Throwable cause) {
    return new StartFailure(
        "%s: %s does not start: %s".formatted(setting, name, SecurityValues.reason(cause)), cause);
  }
}
