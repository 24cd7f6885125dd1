package milena.it.group;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A share group (KIP-932) of Kafka's own consumers. */
public class ShareGroupIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  private static final int RECORDS = 100;
  private final String group = BrokerRule.fresh("share");
  private final Map<Integer, String> ends = new TreeMap<>();
  private final Set<Object> busy = new HashSet<>();

  /**
   * Of ten records, consumers reject one, and give back another the first time that they get it.
   */
  @Test
  public void consumersShareAPartitionAndDecideOnEachRecord() throws Exception {
    String topic = kafka.topic("jobs", 1);
    beginAtTheStart();
    try (KafkaProducer<String, String> producer = kafka.producer("batch.size", 0)) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>(topic, Integer.toString(i)));
      }
    }
    try (var first = consumer(topic);
        var second = consumer(topic)) {
      while (ends.size() < RECORDS) {
        work(first);
        work(second);
      }
    }
    ends.forEach(
        (record, end) ->
            assertEquals(
                "Record " + record,
                switch (record % 10) {
                  case 0 -> "accepted after 2 deliveries";
                  case 1 -> "rejected after 1 deliveries";
                  default -> "accepted after 1 deliveries";
                },
                end));
    assertEquals("Both have worked", 2, busy.size());
  }

  /** The group begins with the latest records, as it does by default. */
  @Test
  public void theFirstRecordOfAnAddedPartitionIsDelivered() throws Exception {
    String topic = kafka.topic("growing", 1);
    try (var consumer = consumer(topic)) {
      Await.until(
          "the group reads the topic",
          () ->
              consumer.poll(Duration.ofMillis(100)).isEmpty()
                  && !kafka
                      .admin()
                      .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                      .partitionsToOffsetInfo(group)
                      .get()
                      .isEmpty());
    }
    kafka.admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    try (var producer = kafka.producer()) {
      producer.send(new ProducerRecord<>(topic, 1, null, "2")).get();
    }
    try (var consumer = consumer(topic)) {
      while (ends.isEmpty()) {
        work(consumer);
      }
    }
    assertEquals(Map.of(2, "accepted after 1 deliveries"), ends);
  }

  @Test
  public void oneRequestReturnsTheLagOfSeveralGroups() throws Exception {
    Map<String, ListShareGroupOffsetsSpec> groups = new TreeMap<>();
    Map<String, List<Optional<Long>>> expected = new TreeMap<>();
    try (var producer = kafka.producer()) {
      for (long lag = 1; lag <= 2; lag++) {
        String topic = kafka.topic("lagging", 1);
        for (int record = 0; record < lag; record++) {
          producer.send(new ProducerRecord<>(topic, "waiting")).get();
        }
        kafka
            .admin()
            .alterShareGroupOffsets(group + lag, Map.of(new TopicPartition(topic, 0), 0L))
            .all()
            .get();
        groups.put(group + lag, new ListShareGroupOffsetsSpec());
        expected.put(group + lag, List.of(Optional.of(lag)));
      }
    }

    var listed = kafka.admin().listShareGroupOffsets(groups).all().get();

    Map<String, List<Optional<Long>>> lags = new TreeMap<>();
    listed.forEach(
        (name, offsets) ->
            lags.put(name, offsets.values().stream().map(each -> each.lag()).toList()));
    assertEquals(expected, lags);
  }

  private void work(KafkaShareConsumer<String, String> consumer) {
    for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
      busy.add(consumer);
      int number = Integer.parseInt(record.value());
      int deliveries = record.deliveryCount().orElseThrow();
      if (number % 10 == 0 && deliveries == 1) {
        consumer.acknowledge(record, AcknowledgeType.RELEASE);
        continue;
      }
      boolean isBad = number % 10 == 1;
      consumer.acknowledge(record, isBad ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
      String end = (isBad ? "rejected" : "accepted") + " after " + deliveries + " deliveries";
      assertEquals("Record " + number + " came again", null, ends.put(number, end));
    }
  }

  private void beginAtTheStart() throws Exception {
    ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
    // Or the first consumer might finish before the second has a partition.
    ConfigEntry atOnce = new ConfigEntry("share.assignment.interval.ms", "0");
    kafka
        .admin()
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.GROUP, group),
                List.of(
                    new AlterConfigOp(earliest, AlterConfigOp.OpType.SET),
                    new AlterConfigOp(atOnce, AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  private KafkaShareConsumer<String, String> consumer(String topic) {
    KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(
            kafka.clientConfig(
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "share.acquire.mode",
                "record_limit",
                "max.poll.records",
                5),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }
}
