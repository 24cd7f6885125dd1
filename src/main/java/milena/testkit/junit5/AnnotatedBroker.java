package milena.testkit.junit5;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import milena.testkit.DisposableBroker;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * Starts the broker that a {@link MilenaTest} annotation describes. It needs no JUnit, and needs
 * Spring only for {@code brokerPropertiesLocation}. An invalid annotation causes an
 * IllegalArgumentException.
 *
 * @param placeholders resolves {@code ${name:default}} in a text
 */
record AnnotatedBroker(MilenaTest asked, UnaryOperator<String> placeholders) {

  /**
   * @param tests the class with the annotation
   * @param hasContext whether the broker belongs to a Spring context
   */
  InjectableBroker start(Class<?> tests, boolean hasContext) {
    DisposableBroker.Plan plan = DisposableBroker.with().nodes(nodes()).ports(ports());
    if (asked.tls()) {
      plan.tls();
    }
    if (asked.schemas()) {
      plan.schemas();
    }
    for (String user : asked.sasl()) {
      String[] parts = user.split(":", 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException("Each entry of sasl must be USER:PASSWORD.");
      }
      plan.sasl(parts[0], parts[1]);
    }
    settings().forEach(plan::config);
    Map<String, Integer> topics = topics();
    topics.forEach(plan::topic);
    InjectableBroker offered = new InjectableBroker(plan.start());
    if (InjectableBroker.hasEmbedded(tests)) {
      offered.addEmbedded(topics.keySet(), asked.partitions(), asked.adminTimeout());
      String address = offered.broker().bootstrapServers();
      offered.setGlobals(
          hasContext
              ? SpringKafkaGlobals.withContext(address)
              : SpringKafkaGlobals.withoutContext(
                  address, asked.bootstrapServersProperty(), offered.embedded()));
    }
    return offered;
  }

  private int nodes() {
    int[] given =
        IntStream.of(asked.nodes(), asked.count(), asked.value())
            .filter(count -> count != 1)
            .distinct()
            .toArray();
    if (given.length > 1) {
      throw new IllegalArgumentException(
          "nodes, count and value mean the same, but differ: " + Arrays.toString(given));
    }
    return given.length == 0 ? 1 : given[0];
  }

  private int[] ports() {
    if (asked.port() == 0) {
      return asked.ports();
    } else if (Arrays.stream(asked.ports()).anyMatch(port -> port != 0)) {
      throw new IllegalArgumentException("Set either port or ports, not both.");
    }
    return new int[] {asked.port()};
  }

  /** {@code config} keeps its placeholders, which are those of Kafka's config providers. */
  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    if (asked.partitions() != 1) {
      settings.put("num.partitions", Integer.toString(asked.partitions()));
    }
    Properties properties = new Properties();
    try {
      if (!asked.brokerPropertiesLocation().isBlank()) {
        SpringResource.load(placeholders.apply(asked.brokerPropertiesLocation()), properties);
        properties.replaceAll((name, value) -> placeholders.apply((String) value));
      }
      for (String line : asked.brokerProperties()) {
        properties.load(new StringReader(placeholders.apply(line)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Can't read brokerPropertiesLocation: " + e.getMessage(), e);
    }
    properties.forEach((name, value) -> settings.put((String) name, (String) value));
    for (String setting : asked.config()) {
      int equals = setting.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("'" + setting + "' is not NAME=VALUE.");
      }
      settings.put(setting.substring(0, equals), setting.substring(equals + 1));
    }
    return settings;
  }

  /** The partitions of each topic. */
  private Map<String, Integer> topics() {
    Map<String, Integer> topics = new LinkedHashMap<>();
    for (String written : asked.topics()) {
      String topic = placeholders.apply(written);
      if (topic.contains("${")) {
        throw new IllegalArgumentException(
            "Can't resolve '" + topic + "': it needs a Spring context with that property.");
      }
      String[] parts = topic.split(":", 2);
      try {
        topics.putIfAbsent(
            parts[0], parts.length < 2 ? asked.partitions() : Integer.parseInt(parts[1]));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("'" + topic + "' is not NAME:PARTITIONS.", e);
      }
    }
    return topics;
  }

  /** A class of its own, so that Spring is loaded only when it is needed. */
  private static final class SpringResource {
    static void load(String location, Properties into) throws IOException {
      PropertiesLoaderUtils.fillProperties(into, new DefaultResourceLoader().getResource(location));
    }
  }
}
