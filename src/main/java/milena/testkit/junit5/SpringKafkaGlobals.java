package milena.testkit.junit5;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;

/**
 * Sets the static state through which tests written for {@code @EmbeddedKafka} find their broker:
 * system properties and {@code EmbeddedKafkaCondition.getBroker()}.
 */
final class SpringKafkaGlobals {
  static final String BROKERS_PROPERTY = "spring.embedded.kafka.brokers";

  private final String address;
  private final Map<String, String> earlierValues = new HashMap<>();

  /** Null with a Spring context. */
  private final Object broker;

  private SpringKafkaGlobals(String address, List<String> properties, Object broker) {
    this.address = address;
    this.broker = broker;
    properties.stream()
        .filter(name -> !name.isEmpty())
        .forEach(name -> earlierValues.put(name, System.getProperty(name)));
  }

  /**
   * A context outlives its test class, so it sets only the property that is meant for tests. A
   * later {@code @EmbeddedKafka} would also destroy a broker that {@code getBroker()} returns.
   */
  static SpringKafkaGlobals withContext(String address) {
    return new SpringKafkaGlobals(address, List.of(BROKERS_PROPERTY), null);
  }

  static SpringKafkaGlobals withoutContext(String address, String property, Object broker) {
    return new SpringKafkaGlobals(address, List.of(BROKERS_PROPERTY, property), broker);
  }

  void set() {
    earlierValues.keySet().forEach(name -> System.setProperty(name, address));
    if (broker != null) {
      currentBroker().set(broker);
    }
  }

  /** Undoes {@link #set}, except where another broker has been set since. */
  void restore() {
    Properties system = System.getProperties();
    earlierValues.forEach(
        (name, earlier) ->
            system.computeIfPresent(name, (same, now) -> now.equals(address) ? earlier : now));
    if (broker != null && currentBroker().get() == broker) {
      currentBroker().remove();
    }
  }

  /**
   * The library has no setter. If a release renames the field, only its getter lacks the broker.
   */
  @SuppressWarnings("unchecked")
  private static ThreadLocal<Object> currentBroker() {
    try {
      Field field = EmbeddedKafkaCondition.class.getDeclaredField("BROKERS");
      field.setAccessible(true);
      return (ThreadLocal<Object>) field.get(null);
    } catch (ReflectiveOperationException e) {
      return new ThreadLocal<>();
    }
  }
}
