package milena.metadata;

import java.util.Map;
import milena.common.Outcome;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.common.config.SettingsRules;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Computes one broker's effective settings: its configuration file combined with the cluster's
 * dynamic settings. Thread-safe. Returns the same instance until something changes.
 */
public final class EffectiveSettings {
  private final BrokerConfig started;
  private final SettingsRules rules;
  private final ImageSource images;
  private volatile Resolved resolved;

  private record Resolved(
      Map<String, String> ofCluster, Map<String, String> ofBroker, BrokerConfig.Parsed now) {}

  /**
   * @param started the settings from the configuration file
   */
  public EffectiveSettings(BrokerConfig started, ImageSource images) {
    this.started = started;
    this.rules = new SettingsRules(started);
    this.images = images;
    this.resolved = new Resolved(Map.of(), Map.of(), started.withDynamic(Map.of(), Map.of()));
  }

  /** The current settings. */
  public BrokerConfig broker() {
    return broker(images.current());
  }

  /** The settings as of this image. */
  public BrokerConfig broker(ClusterImage image) {
    return read(image).config();
  }

  /** Checks a change of this broker's settings or of the cluster-wide default. */
  public Outcome judge(ConfigChange change) {
    return ConfigVerdict.of(rules, images.current(), change).outcome();
  }

  /** The settings after a valid change of this broker's settings or of the cluster-wide default. */
  public BrokerConfig after(ConfigChange change) {
    ClusterImage image = images.current();
    Map<String, String> changed = ConfigVerdict.of(rules, image, change).settings();
    return resolve(image.withConfig(change.resource(), changed)).now().config();
  }

  /** The settings as of this image, with warnings for the operator. */
  public BrokerConfig.Parsed read(ClusterImage image) {
    Resolved now = resolve(image);
    resolved = now;
    return now.now();
  }

  /** The same instance as last time unless something has changed. */
  private Resolved resolve(ClusterImage image) {
    Map<String, String> ofCluster = image.config(broker(""));
    Map<String, String> ofBroker = image.config(broker(Integer.toString(started.nodeId())));
    Resolved last = resolved;
    return last.ofCluster().equals(ofCluster) && last.ofBroker().equals(ofBroker)
        ? last
        : new Resolved(ofCluster, ofBroker, started.withDynamic(ofCluster, ofBroker));
  }

  /** The log settings of a topic as of this image. */
  public LogConfig topic(ClusterImage image, String name) {
    return LogConfig.of(
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, name)),
        broker(image).layers().forTopic(name));
  }

  private static ConfigResource broker(String name) {
    return new ConfigResource(ConfigResource.Type.BROKER, name);
  }
}
