package milena.it.registry;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.testing.WireClient;
import milena.testkit.MilenaCluster;
import milena.testkit.TopicRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;

/** A topic with one replica, and a connection to it that never retries. */
record ValidatedTopic(MilenaCluster cluster, String name, WireClient client)
    implements AutoCloseable {
  private static final short VERSION = 11;

  /** Takes settings such as {@code value=id}, without the prefix {@code milena.schema.}. */
  static ValidatedTopic create(MilenaCluster cluster, int leader, String name, String... settings)
      throws Exception {
    Map<String, String> configs = new HashMap<>();
    for (String setting : settings) {
      configs.put("milena.schema." + setting.split("=")[0], setting.split("=")[1]);
    }
    try (Admin admin = Admin.create(cluster.clientProperties())) {
      admin
          .createTopics(List.of(new NewTopic(name, Map.of(0, List.of(leader))).configs(configs)))
          .all()
          .get();
    }
    URI address = URI.create("//" + cluster.node(leader).bootstrapServers());
    var topic =
        new ValidatedTopic(
            cluster,
            name,
            new WireClient(new InetSocketAddress(address.getHost(), address.getPort())));
    Await.until("a null value is stored", () -> topic.errorOf(null) == Errors.NONE);
    return topic;
  }

  Errors errorOf(byte[] value) throws IOException {
    return Errors.forCode(produce(value).errorCode());
  }

  PartitionProduceResponse produce(byte[]... values) throws IOException {
    send(CompressionType.NONE, values);
    return receive();
  }

  void send(CompressionType codec, byte[]... values) throws IOException {
    send(
        MemoryRecords.withRecords(
            Compression.of(codec).build(),
            Stream.of(values).map(SimpleRecord::new).toArray(SimpleRecord[]::new)));
  }

  void send(MemoryRecords records) throws IOException {
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(name)
                .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
    client.send(request, VERSION);
  }

  PartitionProduceResponse receive() throws IOException {
    ByteBuffer frame = client.receiveFrame();
    ResponseHeader.parse(frame, ApiKeys.PRODUCE.responseHeaderVersion(VERSION));
    var response = new ProduceResponseData(new ByteBufferAccessor(frame), VERSION);
    return response.responses().iterator().next().partitionResponses().get(0);
  }

  /** Returns the committed values, apart from nulls. */
  List<String> values() {
    return cluster.contents().records(name).stream()
        .map(TopicRecord::value)
        .filter(Objects::nonNull)
        .toList();
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
