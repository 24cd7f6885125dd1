package milena.testkit.junit5;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test class, or each of its methods, an empty broker of its own. Methods and constructors
 * receive it as parameters of the types {@link milena.node.MilenaNode}, {@link
 * milena.testkit.MilenaCluster}, {@link milena.testkit.Faults} and {@link milena.testkit.Contents}.
 *
 * <pre>{@code
 * @MilenaTest(topics = {"orders:3", "payments"}, config = "auto.create.topics.enable=false")
 * class OrdersTest {
 *   @Test
 *   void ordersArrive(MilenaNode broker) {
 *     connect(broker.bootstrapServers());
 *   }
 * }
 * }</pre>
 *
 * It also works as a meta-annotation. A nested class uses the annotation of the class around it,
 * unless it has one itself.
 *
 * <p>If the class has a Spring context, the broker lives as long as the context, {@code
 * spring.kafka.bootstrap-servers} points to it, and those four types are beans. Classes share a
 * context only if their annotations are equal.
 *
 * <p>It replaces spring-kafka-test's {@code @EmbeddedKafka}, and has its attributes. With that
 * library, {@code EmbeddedKafkaBroker} is a further type of parameter and bean.
 *
 * <p>For other frameworks that need the address before a method runs, put a {@link MilenaExtension}
 * into a static field instead.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(MilenaExtension.class)
public @interface MilenaTest {
  /**
   * Topics to create before the tests: {@code name} or {@code name:partitions}. A Spring context
   * resolves placeholders.
   */
  String[] topics() default {};

  /** The count of nodes. Topics have a replica on each, but three at most. */
  int nodes() default 1;

  /** Broker settings by Kafka's names: {@code name=value}. */
  String[] config() default {};

  /** Which tests share a broker. */
  Per per() default Per.CLASS;

  /** The port of the first broker; further brokers take the following ports. 0 for free ports. */
  int port() default 0;

  /** Whether clients must use TLS. {@code clientProperties()} has the truststore. */
  boolean tls() default false;

  /**
   * Users who may authenticate with SASL/PLAIN: {@code user:password}. {@code clientProperties()}
   * has the credentials of the first.
   */
  String[] sasl() default {};

  /**
   * Whether the brokers serve the schema registry, at {@code schemaRegistryUrl()}. A Spring context
   * gets {@code spring.kafka.properties.schema.registry.url}.
   */
  boolean schemas() default false;

  /** The partitions of topics that name no number, also of auto-created topics. */
  int partitions() default 1;

  /** The same as {@link #nodes}. */
  int count() default 1;

  /** The same as {@link #nodes}. */
  int value() default 1;

  /** The port of each broker, instead of {@link #port}. */
  int[] ports() default {0};

  /**
   * Broker settings as lines of a properties file. A Spring context resolves placeholders. {@link
   * #config} takes precedence.
   */
  String[] brokerProperties() default {};

  /**
   * A Spring resource with broker settings, such as {@code classpath:broker.properties}. {@link
   * #brokerProperties} takes precedence.
   */
  String brokerPropertiesLocation() default "";

  /** A further Spring property that gets the brokers' addresses. */
  String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";

  /** The timeout of {@code EmbeddedKafkaBroker.addTopics}, in seconds. */
  int adminTimeout() default MilenaExtension.ADMIN_TIMEOUT_SECONDS;

  /** Has no effect: {@code stopNode} is always a controlled shutdown, {@code killNode} never. */
  boolean controlledShutdown() default false;

  /** Has no effect: there is no ZooKeeper. */
  boolean kraft() default true;

  /** Which tests share a broker. */
  enum Per {
    /** All methods of the class share a broker. */
    CLASS,
    /** Each method has its own broker, and with Spring its own context. */
    METHOD
  }
}
