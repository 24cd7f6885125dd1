package shop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import milena.node.MilenaNode;
import milena.testkit.junit5.MilenaTest;
import org.junit.jupiter.api.Test;

@MilenaTest(topics = {"orders:3", "payments"})
class OrdersTest {
  @Test
  void anOrderIsCooked(MilenaNode broker) throws Exception {
    String servers = broker.bootstrapServers();
    Shop.order(servers, "tea of JUnit 5");
    assertTrue(Shop.cook(servers, "tea of JUnit 5"));
  }
}
