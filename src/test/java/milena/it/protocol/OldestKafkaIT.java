package milena.it.protocol;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A node that runs with the oldest kafka-clients, as it does in a program that pins that one. */
@Category(Slow.class)
public class OldestKafkaIT extends JUnitSuite {
  @ClassRule
  public static final BrokerRule kafka =
      BrokerRule.own(TestBroker.Kind.MILENA_WITH_OLDEST_KAFKA, Map.of());

  @Test
  public void itAnnouncesWhatItsLibraryHas() throws Exception {
    Map<ApiKeys, int[]> advertised = EveryVersionIT.advertised(kafka);
    Map.of(
            ApiKeys.API_VERSIONS, 4,
            ApiKeys.TXN_OFFSET_COMMIT, 5,
            ApiKeys.DELETE_GROUPS, 2,
            ApiKeys.STREAMS_GROUP_HEARTBEAT, 0,
            ApiKeys.STREAMS_GROUP_DESCRIBE, 0)
        .forEach((api, newest) -> assertEquals(api.name, (int) newest, advertised.get(api)[1]));
    assertEquals(List.of(), advertised.keySet().stream().filter(api -> api.id > 92).toList());
  }

  @Test
  public void everyAdvertisedVersionServesItsExample() throws Exception {
    EveryVersionIT.tryEveryVersion(kafka, new WireExamples(kafka));
  }

  @Test
  public void itReadsAndWritesEveryCodec() throws Exception {
    List<String> codecs = List.of("gzip", "snappy", "lz4", "zstd");
    String value = "compressible ".repeat(1000);
    List<TopicPartition> partitions = new ArrayList<>();
    for (int i = 0; i < codecs.size(); i++) {
      String stored = codecs.get((i + 1) % codecs.size());
      String topic = kafka.topic(stored, 1, Map.of("compression.type", stored));
      try (var producer = kafka.producer("compression.type", codecs.get(i))) {
        producer.send(new ProducerRecord<>(topic, value)).get();
      }
      partitions.add(new TopicPartition(topic, 0));
    }
    try (var consumer = kafka.consumer()) {
      consumer.assign(partitions);
      List<String> read = new ArrayList<>();
      Await.until(
          "all records are read",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return read.size() == codecs.size();
          });
      read.forEach(each -> assertEquals(value, each));
    }
  }
}
