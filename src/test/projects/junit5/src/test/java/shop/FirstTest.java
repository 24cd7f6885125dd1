package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import milena.node.MilenaNode;
import milena.testkit.Contents;
import milena.testkit.junit5.MilenaTest;
import org.junit.jupiter.api.Test;

@MilenaTest(topics = {"orders:3", "payments"})
class FirstTest {
  @Test
  void anOrderIsWritten(MilenaNode broker, Contents contents) throws Exception {
    Shop.order(broker.bootstrapServers(), "tea");
    assertEquals("tea", contents.records("orders").get(0).value());
  }
}
