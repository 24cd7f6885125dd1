package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import milena.testkit.junit5.MilenaTest;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

@SpringBootTest
@MilenaTest(partitions = 2, topics = {"orders", "${shop.bills:bills}"}) // was @EmbeddedKafka
class BillsTest {
  @Autowired EmbeddedKafkaBroker embeddedKafka;
  @Value("${spring.embedded.kafka.brokers}") String brokers;
  @Autowired KafkaTemplate<String, String> kafka;

  @Test
  void anOrderIsBilled() {
    Map<String, Object> config = Map.of("bootstrap.servers", brokers, "group.id", "test");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      embeddedKafka.consumeFromAnEmbeddedTopic(consumer, "bills");
      kafka.send("orders", "tea");
      assertEquals("bill for tea", KafkaTestUtils.getSingleRecord(consumer, "bills").value());
    }
  }
}
