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
 * It also counts on an annotation of your own. A nested class uses the annotation of the class
 * around it, unless it has one itself.
 *
 * <p>If the class has a Spring context, the broker belongs to that: it lives as long, {@code
 * spring.kafka.bootstrap-servers} points to it, and those four types are beans. Classes share a
 * context only if their annotations are equal.
 *
 * <p>For other frameworks that need the address before a method runs, put a {@link MilenaExtension}
 * into a static field instead.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(MilenaExtension.class)
public @interface MilenaTest {
  /** Topics to create before the tests: {@code name} or {@code name:partitions}. */
  String[] topics() default {};

  /** The count of nodes. Topics have a replica on each, but three at most. */
  int nodes() default 1;

  /** Broker settings by Kafka's names: {@code name=value}. */
  String[] config() default {};

  /** Which tests share a broker. */
  Per per() default Per.CLASS;

  /** Which tests share a broker. */
  enum Per {
    /** All methods of the class share a broker. */
    CLASS,
    /** Each method has its own broker, and with Spring its own context. */
    METHOD
  }
}
