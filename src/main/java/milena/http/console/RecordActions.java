package milena.http.console;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import milena.common.Keyed;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Produces a record from the console. */
final class RecordActions {
  /** The first version with topic ids. */
  private static final short VERSION = 13;

  private static final int TIMEOUT_MS = 10_000;

  private RecordActions() {}

  /**
   * @param body {@code key} and {@code value}, null or missing for none, {@code headers} by name,
   *     and {@code partition}, without which the key decides as in Kafka's producer; with {@code
   *     encode}, key and value are JSON for the topic's schemas
   */
  static Map<String, Object> send(ClusterAccess cluster, String name, JsonNode body, long nowMs) {
    TopicImage topic = TopicList.find(cluster, name);
    byte[] key = part(cluster, name, body, true);
    int count = topic.partitions().size();
    int index =
        body.path("partition").isInt()
            ? body.path("partition").asInt()
            : key == null
                ? ThreadLocalRandom.current().nextInt(count)
                : Utils.toPositive(Utils.murmur2(key)) % count;
    PartitionImage partition = topic.partition(index);
    if (partition == null) {
      throw HttpFailure.notFound("Partition " + index);
    } else if (!partition.hasLeader()) {
      throw new HttpFailure(503, "Partition " + index + " has no leader. Choose another.");
    }
    List<Header> headers = new ArrayList<>();
    body.path("headers")
        .properties()
        .forEach(each -> headers.add(new RecordHeader(each.getKey(), bytes(each.getValue()))));
    SimpleRecord record =
        new SimpleRecord(
            nowMs, key, part(cluster, name, body, false), headers.toArray(Header[]::new));
    PartitionProduceData data =
        new PartitionProduceData()
            .setIndex(index)
            .setRecords(MemoryRecords.withRecords(Compression.NONE, record));
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    Keyed.add(
        request.topicData(),
        new TopicProduceData().setTopicId(topic.id()).setPartitionData(List.of(data)));
    ProduceResponseData response =
        BrokerQueries.one(cluster.call(partition.leader(), request, VERSION));
    var produced = response.responses().iterator().next().partitionResponses().get(0);
    HttpFailure.check(produced.errorCode(), produced.errorMessage());
    return Map.of("partition", index, "offset", produced.baseOffset());
  }

  /** A key without a subject stays text. */
  private static byte[] part(ClusterAccess cluster, String topic, JsonNode body, boolean isKey) {
    JsonNode text = body.path(isKey ? "key" : "value");
    byte[] plain = bytes(text);
    if (plain == null || !body.path("encode").asBoolean()) {
      return plain;
    }
    Optional<byte[]> encoded = cluster.schemas().fromJson(topic, text.asText(), isKey);
    return isKey
        ? encoded.orElse(plain)
        : encoded.orElseThrow(() -> HttpFailure.notFound("The subject " + topic + "-value"));
  }

  private static byte[] bytes(JsonNode text) {
    return text.isMissingNode() || text.isNull()
        ? null
        : text.asText().getBytes(StandardCharsets.UTF_8);
  }
}
