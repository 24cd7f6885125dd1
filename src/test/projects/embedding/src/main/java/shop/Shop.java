package shop;

import java.util.List;
import milena.testkit.MilenaCluster;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.messaging.handler.annotation.SendTo;

/** This application runs its own brokers, and writes a bill for each order. */
@SpringBootApplication
class Shop {
  @Bean
  static MilenaCluster brokers() {
    return MilenaCluster.builder().nodes(3).schemas().topic("orders", 1).topic("bills", 1).start();
  }

  @Bean
  static KafkaConnectionDetails connection(MilenaCluster brokers) {
    return () -> List.of(brokers.bootstrapServers().split(","));
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  @SendTo("bills")
  String bill(String order) {
    return "bill for " + order;
  }
}
