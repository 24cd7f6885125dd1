package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import milena.node.MilenaNode;
import milena.testkit.Contents;
import milena.testkit.junit5.MilenaTest;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of Kafka 4.3 use the APIs whose requests have changed since. */
@MilenaTest(topics = {"orders", "bills"})
class ClientsTest {
  @Test
  @Timeout(120)
  void anOrderIsBilledInATransaction(MilenaNode broker, Contents contents) throws Exception {
    String servers = broker.bootstrapServers();
    Shop.order(servers, "tea");
    Map<String, Object> reading =
        Map.of(
            "bootstrap.servers", servers,
            "group.id", "billing",
            "group.protocol", "consumer",
            "auto.offset.reset", "earliest",
            "enable.auto.commit", false);
    Map<String, Object> writing = Map.of("bootstrap.servers", servers, "transactional.id", "till");
    try (var consumer =
            new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
        var producer =
            new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
      consumer.subscribe(List.of("orders"));
      producer.initTransactions();
      ConsumerRecords<String, String> orders = ConsumerRecords.empty();
      while (orders.isEmpty()) {
        orders = consumer.poll(Duration.ofMillis(100));
      }
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("bills", "bill for tea"));
      producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
      producer.commitTransaction();
    }
    contents.awaitConsumed("billing", "orders");
    assertEquals("bill for tea", contents.awaitRecords("bills", 1).get(0).value());

    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      TopicPartition bills = new TopicPartition("bills", 0);
      var producers = admin.describeProducers(List.of(bills)).partitionResult(bills).get();
      assertEquals(1, producers.activeProducers().size());
      admin.deleteConsumerGroups(List.of("billing")).all().get();
    }
  }
}
