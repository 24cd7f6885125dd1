package milena.testkit.recipes;

import milena.node.MilenaNode;
import milena.testkit.junit5.MilenaTest;
import org.junit.jupiter.api.Test;

@MilenaTest(
    topics = {"orders:3", "payments"},
    per = MilenaTest.Per.METHOD)
class WithAnnotation {
  @Test
  void ordersArrive(MilenaNode broker) throws Exception {
    Shop.order(broker.bootstrapServers());
  }
}
