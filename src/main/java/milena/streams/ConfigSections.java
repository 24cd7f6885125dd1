package milena.streams;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.util.HashMap;
import java.util.Map;

/** Reads the settings of streams from an application's HOCON configuration. */
final class ConfigSections {
  private ConfigSections() {}

  /** The section {@code milena.streams.NAME}, with {@code akka.kafka.NAME} as its fallback. */
  static Config of(ClassicActorSystemProvider system, String name) {
    Config all = system.classicSystem().settings().config();
    return at(all, "milena.streams." + name).withFallback(at(all, "akka.kafka." + name));
  }

  /** The Kafka properties in a section's {@code kafka-clients}. */
  static Map<String, String> kafkaClients(Config section) {
    Config clients = at(section, "kafka-clients");
    Map<String, String> properties = new HashMap<>();
    clients
        .entrySet()
        .forEach(
            each ->
                properties.put(
                    String.join(".", ConfigUtil.splitPath(each.getKey())),
                    each.getValue().unwrapped() instanceof Iterable
                        ? String.join(",", clients.getStringList(each.getKey()))
                        : clients.getString(each.getKey())));
    return properties;
  }

  private static Config at(Config config, String path) {
    return config.hasPath(path) ? config.getConfig(path) : ConfigFactory.empty();
  }
}
