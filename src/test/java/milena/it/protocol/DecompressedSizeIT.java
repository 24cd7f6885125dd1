package milena.it.protocol;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** {@code max.decompressed.message.bytes} bounds single records of compressed batches. */
public class DecompressedSizeIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  private static final String LIMIT = "max.decompressed.message.bytes";

  @Test
  public void aLargeRecordIsRejectedAndALargeBatchIsNot() throws Exception {
    String topic = kafka.topic("unpacked", 1, Map.of(LIMIT, "1000"));
    for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
      assertEquals(codec, Errors.INVALID_RECORD, send(topic, codec, 1, 1001));
      assertEquals(codec, Errors.NONE, send(topic, codec, 100, 900));
    }
    assertEquals(Errors.NONE, send(topic, "none", 1, 1001));
  }

  @Test
  public void aSearchByTimeFailsWhileTheLimitIsBelowAStoredRecord() throws Exception {
    String topic = kafka.topic("unpacked", 1);
    assertEquals(Errors.NONE, send(topic, "gzip", 1, 2000));
    limit(topic, 1000);
    Await.until("the search fails", () -> search(topic) == Errors.INVALID_RECORD);
    limit(topic, 3000);
    Await.until("it succeeds again", () -> search(topic) == Errors.NONE);
  }

  /** Sends one batch. */
  private static Errors send(String topic, String codec, int records, int bytes) throws Exception {
    try (var producer =
        kafka.producer("compression.type", codec, "linger.ms", 10_000, "batch.size", 200_000)) {
      var record = new ProducerRecord<String, String>(topic, "x".repeat(bytes));
      var sent = IntStream.range(0, records).mapToObj(i -> producer.send(record)).toList();
      producer.flush();
      return outcome(sent.get(records - 1));
    }
  }

  private static Errors search(String topic) throws Exception {
    var fromTheStart = Map.of(new TopicPartition(topic, 0), OffsetSpec.forTimestamp(1));
    return outcome(kafka.admin().listOffsets(fromTheStart).all());
  }

  private static void limit(String topic, int bytes) throws Exception {
    var set =
        new AlterConfigOp(
            new ConfigEntry(LIMIT, Integer.toString(bytes)), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    kafka.admin().incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get();
  }

  private static Errors outcome(Future<?> response) throws InterruptedException {
    try {
      response.get();
      return Errors.NONE;
    } catch (ExecutionException e) {
      return Errors.forException(e.getCause());
    }
  }
}
