package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import milena.node.MilenaNode;
import milena.testkit.junit5.MilenaTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.ContextHierarchy;
import org.springframework.test.context.junit.jupiter.SpringExtension;

@ExtendWith(SpringExtension.class)
@ContextHierarchy({
  @ContextConfiguration(classes = HierarchyTest.Parent.class),
  @ContextConfiguration(classes = HierarchyTest.Child.class)
})
@MilenaTest
class HierarchyTest {
  static class Parent {}

  static class Child {}

  @Test
  void allContextsHaveOneBroker(ApplicationContext context, MilenaNode broker) {
    for (ApplicationContext each : List.of(context, context.getParent())) {
      assertEquals(
          broker.bootstrapServers(),
          each.getEnvironment().getProperty("spring.kafka.bootstrap-servers"));
    }
  }
}
