package milena.testkit.junit5;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.node.MilenaNode;
import milena.testkit.Contents;
import milena.testkit.DisposableBroker;
import milena.testkit.Faults;
import milena.testkit.MilenaCluster;

/**
 * Exposes a running broker and its parts as test parameters and Spring beans. No signature here may
 * name {@link SpringEmbeddedBroker}, which loads only with spring-kafka-test.
 */
final class InjectableBroker {
  private static final String EMBEDDED_TYPE = "org.springframework.kafka.test.EmbeddedKafkaBroker";
  private static final String EMBEDDED_BEAN = "embeddedKafka";

  private static final Map<Class<?>, Function<DisposableBroker, Object>> PARTS =
      Map.of(
          DisposableBroker.class, broker -> broker,
          MilenaNode.class, DisposableBroker::node,
          MilenaCluster.class, DisposableBroker::cluster,
          Faults.class, DisposableBroker::faults,
          Contents.class, DisposableBroker::contents);

  private final DisposableBroker broker;
  private final Map<String, Object> beans = new LinkedHashMap<>();
  private Optional<SpringKafkaGlobals> globals = Optional.empty();

  InjectableBroker(DisposableBroker broker) {
    this.broker = broker;
    PARTS.forEach((type, part) -> beans.put(type.getName(), part.apply(broker)));
  }

  /** Whether tests of this class can get a parameter of this type. */
  static boolean offers(Class<?> type, Class<?> tests) {
    return PARTS.containsKey(type) || type.getName().equals(EMBEDDED_TYPE) && hasEmbedded(tests);
  }

  /** Whether spring-kafka-test is present, and its own annotation doesn't start a broker, too. */
  static boolean hasEmbedded(Class<?> tests) {
    return hasLibrary() && !isBesideEmbeddedKafka(tests);
  }

  /** Whether the class also has {@code @EmbeddedKafka}, which then keeps its bean and property. */
  static boolean isBesideEmbeddedKafka(Class<?> tests) {
    return hasLibrary() && SpringEmbeddedBroker.isStartedBySpring(tests);
  }

  /** Before spring-kafka-test 3.1 the type was a class, which the kit can't implement. */
  private static boolean hasLibrary() {
    try {
      return Class.forName(EMBEDDED_TYPE, false, InjectableBroker.class.getClassLoader())
          .isInterface();
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      return false;
    }
  }

  /** Adds the broker as an {@code EmbeddedKafkaBroker}; needs {@link #hasEmbedded}. */
  void addEmbedded(Set<String> topics, int partitions, int adminTimeoutSeconds) {
    beans.put(
        EMBEDDED_BEAN, new SpringEmbeddedBroker(broker, topics, partitions, adminTimeoutSeconds));
  }

  /** Publishes the broker, now and with each {@link #publish}, until it is closed. */
  void setGlobals(SpringKafkaGlobals globals) {
    this.globals = Optional.of(globals);
    publish();
  }

  Object embedded() {
    return beans.get(EMBEDDED_BEAN);
  }

  DisposableBroker broker() {
    return broker;
  }

  /** The parts by their bean names. */
  Map<String, Object> beans() {
    return beans;
  }

  Object part(Class<?> type) {
    return type.getName().equals(EMBEDDED_TYPE) ? embedded() : beans.get(type.getName());
  }

  /** Makes this the broker that spring-kafka-test's static accessors return. */
  void publish() {
    globals.ifPresent(SpringKafkaGlobals::set);
  }

  void close() {
    globals.ifPresent(SpringKafkaGlobals::restore);
    broker.close();
  }
}
