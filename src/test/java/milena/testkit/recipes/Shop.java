package milena.testkit.recipes;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Stands for the program that the recipes test. */
final class Shop {
  private Shop() {}

  /** Returns when the order is acknowledged. */
  static void order(String servers) throws Exception {
    order(Map.of("bootstrap.servers", servers));
  }

  static void order(Map<String, Object> config) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "one tea")).get();
    }
  }
}
