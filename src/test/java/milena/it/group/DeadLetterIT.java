package milena.it.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Kafka's clients read the dead-letter records of a share group (KIP-1191). */
public class DeadLetterIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  private final String group = BrokerRule.fresh("share");
  private final String letters = BrokerRule.fresh("dlq.jobs");

  @Test
  public void aRejectedRecordGetsALetterThatSaysWhereItIs() throws Exception {
    String topic = prepare(false);
    respond(topic, AcknowledgeType.REJECT, 1, "first");
    ConsumerRecord<String, String> letter = read(1).get(0);
    assertNull(letter.key());
    assertNull(letter.value());
    Map<String, String> headers = headers(letter);
    assertTrue(headers.remove("__dlq.errors.message").length() > 0);
    assertEquals(
        Map.of(
            "__dlq.errors.topic", topic,
            "__dlq.errors.partition", "5",
            "__dlq.errors.offset", "0",
            "__dlq.errors.group", group,
            "__dlq.errors.delivery.count", "1"),
        headers);
  }

  @Test
  public void recordsAtTheLimitOfDeliveriesAreCopiedIfTheyFit() throws Exception {
    String topic = prepare(true);
    respond(topic, AcknowledgeType.RELEASE, 4, "small", "x".repeat(20_000));
    Map<String, String> found = new LinkedHashMap<>();
    for (ConsumerRecord<String, String> letter : read(2)) {
      found.put(headers(letter).get("__dlq.errors.offset"), letter.key() + "=" + letter.value());
      assertEquals("2", headers(letter).get("__dlq.errors.delivery.count"));
    }
    assertEquals(Map.of("0", "key=small", "1", "null=null"), found);
  }

  @Test
  public void anInternalNameIsRejected() {
    var rejection =
        Assert.assertThrows(
            ExecutionException.class, () -> set("errors.deadletterqueue.topic.name", "__x"));
    assertEquals(InvalidConfigurationException.class, rejection.getCause().getClass());
  }

  /** Makes both topics and the group's settings, and returns the source topic. */
  private String prepare(boolean copies) throws Exception {
    var settings =
        Map.of("errors.deadletterqueue.group.enable", "true", "max.message.bytes", "10000");
    kafka
        .admin()
        .createTopics(List.of(new NewTopic(letters, 3, (short) 1).configs(settings)))
        .all()
        .get();
    set("share.delivery.count.limit", "2");
    set("errors.deadletterqueue.topic.name", letters);
    set("errors.deadletterqueue.copy.record.enable", Boolean.toString(copies));
    return kafka.topic("jobs", 6);
  }

  private void set(String name, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    kafka.admin().incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  /** Writes values to partition 5, and gives the same answer to so many deliveries. */
  private void respond(String topic, AcknowledgeType type, int deliveries, String... values)
      throws Exception {
    try (KafkaProducer<String, String> producer = kafka.producer()) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, 5, "key", value)).get();
      }
    }
    // Apache Kafka's coordinator refuses this while it is starting.
    Await.until("the group's start offset", () -> beginAtTheStart(topic));
    try (var consumer =
        new KafkaShareConsumer<>(
            kafka.clientConfig("group.id", group, "share.acknowledgement.mode", "explicit"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      for (int left = deliveries; left > 0; consumer.commitSync()) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          consumer.acknowledge(record, type);
          left--;
        }
      }
    }
  }

  private boolean beginAtTheStart(String topic) throws InterruptedException {
    try {
      kafka
          .admin()
          .alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 5), 0L))
          .all()
          .get();
      return true;
    } catch (ExecutionException e) {
      return false;
    }
  }

  /** The letters for partition 5 are in partition 2 of 3. */
  private List<ConsumerRecord<String, String>> read(int count) {
    List<ConsumerRecord<String, String>> all = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = kafka.consumer()) {
      consumer.assign(List.of(new TopicPartition(letters, 2)));
      while (all.size() < count) {
        consumer.poll(Duration.ofMillis(100)).forEach(all::add);
      }
    }
    assertEquals(count, all.size());
    return all;
  }

  private static Map<String, String> headers(ConsumerRecord<?, ?> letter) {
    Map<String, String> all = new LinkedHashMap<>();
    letter.headers().forEach(each -> all.put(each.key(), new String(each.value(), UTF_8)));
    return all;
  }
}
