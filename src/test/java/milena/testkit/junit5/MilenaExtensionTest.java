package milena.testkit.junit5;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.node.MilenaNode;
import milena.testing.JupiterRun;
import org.apache.kafka.clients.admin.Admin;
import org.junit.Test;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.scalatestplus.junit.JUnitSuite;

/** Runs Jupiter tests with the extension. */
public class MilenaExtensionTest extends JUnitSuite {
  private static final List<String> SEEN = new ArrayList<>();

  @Test
  public void aClassSharesItsBroker() {
    SEEN.clear();
    JupiterRun.passes(2, PerClass.class);
    assertEquals(SEEN.toString(), 1, SEEN.stream().distinct().count());
  }

  @Test
  public void eachMethodCanHaveItsOwnBroker() {
    SEEN.clear();
    JupiterRun.passes(2, PerMethod.class);
    assertEquals(SEEN.toString(), 2, SEEN.stream().distinct().count());
  }

  @Test
  public void mistakesInTheAnnotationAreExplained() {
    TestExecutionSummary summary = JupiterRun.of(Mistaken.class);
    String told = summary.getFailures().get(0).getException().getMessage();
    assertTrue(told, told.contains("NAME:PARTITIONS"));
  }

  @Test
  public void theAnnotationCountsOnAnAnnotationOfOnesOwn() {
    JupiterRun.passes(1, Composed.class);
  }

  @Test
  public void nestedClassesFollowTheNearestAnnotation() {
    SEEN.clear();
    JupiterRun.passes(3, Nesting.class);
    assertEquals(SEEN.toString(), 2, SEEN.stream().distinct().count());
  }

  @Test
  public void theOnlyInstanceGetsTheBrokerInItsConstructor() {
    JupiterRun.passes(1, OneInstance.class);
  }

  @Test
  public void aFieldBesideTheAnnotationHasABrokerOfItsOwn() {
    JupiterRun.passes(1, TwoBrokers.class);
  }

  @MilenaTest(topics = "orders")
  static class TwoBrokers {
    @RegisterExtension static final MilenaExtension OTHER = new MilenaExtension().topic("bills", 1);

    @org.junit.jupiter.api.Test
    void eachHasItsTopic(MilenaNode broker) throws Exception {
      assertEquals(Set.of("orders"), topics(broker));
      assertEquals(Set.of("bills"), topics(OTHER.node()));
    }
  }

  @MilenaTest(topics = "orders:3", config = "auto.create.topics.enable=false")
  static class PerClass {
    @org.junit.jupiter.api.Test
    void one(MilenaNode broker) throws Exception {
      SEEN.add(broker.bootstrapServers());
      assertEquals(Set.of("orders"), topics(broker));
    }

    @org.junit.jupiter.api.Test
    void other(MilenaNode broker) {
      SEEN.add(broker.bootstrapServers());
    }
  }

  @MilenaTest(topics = "orders", per = MilenaTest.Per.METHOD)
  static class PerMethod {
    @org.junit.jupiter.api.Test
    void one(MilenaNode broker) throws Exception {
      SEEN.add(broker.bootstrapServers());
      assertEquals(Set.of("orders"), topics(broker));
    }

    @org.junit.jupiter.api.Test
    void other(MilenaNode broker) {
      SEEN.add(broker.bootstrapServers());
    }
  }

  @MilenaTest(topics = "orders:many")
  static class Mistaken {
    @org.junit.jupiter.api.Test
    void never() {}
  }

  @Retention(RetentionPolicy.RUNTIME)
  @MilenaTest(topics = "orders")
  @interface ShopTest {}

  @ShopTest
  static class Composed {
    @org.junit.jupiter.api.Test
    void hasItsTopic(MilenaNode broker) throws Exception {
      assertEquals(Set.of("orders"), topics(broker));
    }
  }

  @MilenaTest(topics = "outer", per = MilenaTest.Per.METHOD)
  static class Nesting {
    @Nested
    class Plain {
      @RepeatedTest(2)
      void hasABrokerOfItsOwn(MilenaNode broker) throws Exception {
        SEEN.add(broker.bootstrapServers());
        assertEquals(Set.of("outer"), topics(broker));
      }
    }

    @Nested
    @MilenaTest(topics = "inner")
    class Annotated {
      @org.junit.jupiter.api.Test
      void hasItsOwnTopic(MilenaNode broker) throws Exception {
        assertEquals(Set.of("inner"), topics(broker));
      }
    }
  }

  @MilenaTest
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class OneInstance {
    private final MilenaNode given;

    OneInstance(MilenaNode given) {
      this.given = given;
    }

    @org.junit.jupiter.api.Test
    void hasTheSame(MilenaNode broker) {
      assertSame(given, broker);
    }
  }

  private static Set<String> topics(MilenaNode broker) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      return admin.listTopics().names().get();
    }
  }
}
