package shop;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The program under test. */
final class Shop {
  private Shop() {}

  /** Returns when the order is acknowledged. */
  static void order(String servers, String order) throws ExecutionException, InterruptedException {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "acks", "all");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", order)).get();
    }
  }

  /** Reads orders in the group "kitchen" until this one has come, for a minute at most. */
  static boolean cook(String servers, String order) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "group.id", "kitchen", "auto.offset.reset", "earliest");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      List<String> seen = new ArrayList<>();
      Instant deadline = Instant.now().plusSeconds(60);
      while (!seen.contains(order) && Instant.now().isBefore(deadline)) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> seen.add(record.value()));
      }
      return seen.contains(order);
    }
  }
}
