package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import milena.testkit.junit5.MilenaExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FieldTest {
  @RegisterExtension
  static final MilenaExtension BROKER = new MilenaExtension().topic("orders", 3);

  @Test
  void anOrderIsWritten() throws Exception {
    Shop.order(BROKER.bootstrapServers(), "tea");
    assertEquals(1, BROKER.contents().records("orders").size());
  }
}
