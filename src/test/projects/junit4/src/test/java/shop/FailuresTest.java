package shop;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.testkit.junit4.MilenaRule;
import org.junit.Rule;
import org.junit.Test;

public class FailuresTest {
  @Rule public final MilenaRule broker = new MilenaRule().topic("orders", 1);

  @Test
  public void aRefusedOrderIsSentAgain() throws Exception {
    broker.faults().refuseWrites("orders", 3, "NOT_ENOUGH_REPLICAS");
    Shop.order(broker.bootstrapServers(), "tea");
    assertEquals(1, broker.contents().records("orders").size());
    broker.reset();
    assertEquals(List.of(), broker.contents().records("orders"));
  }
}
