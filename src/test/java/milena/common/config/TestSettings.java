package milena.common.config;

import static org.junit.Assert.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import milena.common.Outcome;
import org.apache.kafka.common.config.ConfigResource;

/** Kafka's defaults with some changes, by the settings' names. A wrong name or value fails. */
public final class TestSettings {
  /** Rules that accept every setting. */
  public static final ConfigRules ANY_RULES =
      new ConfigRules() {
        @Override
        public Outcome validate(
            ConfigResource resource,
            Map<String, String> settings,
            Function<ConfigResource, Map<String, String>> stored) {
          return Outcome.SUCCESS;
        }

        @Override
        public boolean isList(ConfigResource.Type type, String name) {
          return false;
        }

        @Override
        public String defaultValue(ConfigResource.Type type, String name) {
          return null;
        }
      };

  private TestSettings() {}

  /** A topic's settings. Segments below 1 MiB need {@code internal.segment.bytes}. */
  public static LogConfig topic(Map<String, ?> changes) {
    ConfigLayers broker = ConfigLayers.of(Map.of());
    assertEquals(Optional.empty(), TopicSettings.problem(asText(changes), broker));
    return LogConfig.of(asText(changes), broker);
  }

  /** The settings of a node that is a cluster by itself. */
  public static BrokerConfig broker(Map<String, ?> changes) {
    assertEquals(
        List.of(),
        changes.keySet().stream().filter(name -> !BrokerSettings.isKnown(name)).toList());
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.voters", "1@localhost:9093"));
    settings.putAll(asText(changes));
    return BrokerConfig.parse(settings).config();
  }

  private static Map<String, String> asText(Map<String, ?> values) {
    Map<String, String> texts = new HashMap<>();
    values.forEach((name, value) -> texts.put(name, value.toString()));
    return texts;
  }
}
