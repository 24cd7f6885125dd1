package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import milena.testkit.Contents;
import milena.testkit.junit5.MilenaTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** Spring Boot's clients get TLS and the credentials without a line of configuration. */
@SpringBootTest
@MilenaTest(topics = "orders", tls = true, sasl = "ann:secret")
class SecureTest {
  @Autowired KafkaTemplate<String, String> kafka;

  @Test
  void anOrderIsBilled(EmbeddedKafkaBroker broker, Contents contents) {
    broker.addTopics("bills");
    kafka.send("orders", "tea");
    assertEquals("bill for tea", contents.awaitRecords("bills", 1).get(0).value());
  }
}
