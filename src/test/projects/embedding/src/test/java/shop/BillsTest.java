package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import milena.testkit.MilenaCluster;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest
class BillsTest {
  @Autowired KafkaTemplate<String, String> kafka;
  @Autowired MilenaCluster brokers;

  @Test
  void anOrderIsBilledAfterAFailover() throws Exception {
    brokers.killNode(brokers.leaderOf("orders", 0));
    kafka.send("orders", "tea").get();
    assertEquals(
        "bill for tea",
        brokers.contents().awaitRecords("bills", 1, Duration.ofMinutes(2)).get(0).value());
  }
}
