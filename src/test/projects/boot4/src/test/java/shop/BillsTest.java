package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import milena.testkit.Contents;
import milena.testkit.junit5.MilenaTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest
@MilenaTest(topics = {"orders", "bills"})
class BillsTest {
  @Autowired KafkaTemplate<String, String> kafka;

  @Test
  void anOrderIsBilled(Contents contents) {
    kafka.send("orders", "tea");
    assertEquals("bill for tea", contents.awaitRecords("bills", 1).get(0).value());
  }
}
