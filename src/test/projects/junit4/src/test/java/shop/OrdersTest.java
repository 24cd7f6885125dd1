package shop;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import milena.testkit.junit4.MilenaRule;
import org.apache.kafka.common.utils.AppInfoParser;
import org.junit.ClassRule;
import org.junit.Test;

public class OrdersTest {
  @ClassRule
  public static final MilenaRule BROKER =
      new MilenaRule().config("message.max.bytes", "2000000").topic("orders", 3);

  @Test
  public void anOrderIsCooked() throws Exception {
    String servers = BROKER.bootstrapServers();
    Shop.order(servers, "tea of JUnit 4");
    assertTrue(Shop.cook(servers, "tea of JUnit 4"));
  }

  @Test
  public void theClientsAreThoseOfTheProject() {
    assertEquals(System.getProperty("kafka.version"), AppInfoParser.getVersion());
  }
}
