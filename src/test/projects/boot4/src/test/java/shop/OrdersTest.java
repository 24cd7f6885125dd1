package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.core.KafkaTemplate;

@ShopTest
class OrdersTest {
  @Autowired KafkaTemplate<String, String> kafka;
  @Autowired Shop shop;

  @Test
  void anOrderIsBilled() throws Exception {
    String order = "tea of " + System.getProperty("kafka.version");
    kafka.send("orders", order);
    // The broker may have orders of other tests.
    for (String billed = ""; !billed.equals(order); ) {
      billed = shop.nextBilled();
      assertNotNull(billed);
    }
  }

  @Test
  void theClientsAreThoseOfSpringBoot() throws IOException {
    Properties clients = new Properties();
    clients.load(getClass().getResourceAsStream("/kafka/kafka-version.properties"));
    assertEquals(System.getProperty("kafka.version"), clients.getProperty("version"));
  }
}
