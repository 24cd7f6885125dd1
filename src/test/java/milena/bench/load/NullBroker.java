package milena.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * This broker discards records and acknowledges them at once, which shows a producer's maximum
 * throughput on this machine. No broker can do less, so no broker can be faster.
 *
 * <p>Knows what a producer asks, and nothing else. Every topic is there, with six partitions.
 */
public final class NullBroker {
  private static final int PARTITIONS = 6;
  private static final Uuid TOPIC_ID = new Uuid(1, 1);

  private final SocketChannel channel;
  private final int port;
  private long offset;
  private ByteBuffer in = ByteBuffer.allocateDirect(1 << 20);

  private NullBroker(SocketChannel channel, int port) {
    this.channel = channel;
    this.port = port;
  }

  /** The port; runs until it is killed. */
  public static void main(String[] args) throws IOException {
    int port = Integer.parseInt(args[0]);
    ServerSocketChannel server = ServerSocketChannel.open();
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    while (true) {
      NullBroker connection = new NullBroker(server.accept(), port);
      new Thread(connection::serve, "connection").start();
    }
  }

  private void serve() {
    try (channel) {
      channel.socket().setTcpNoDelay(true);
      while (true) {
        ByteBuffer answer = answer(frame());
        while (answer != null && answer.hasRemaining()) {
          channel.write(answer);
        }
      }
    } catch (EOFException gone) {
      // The client has all it wanted.
    } catch (IOException e) {
      System.err.println("connection lost: " + e);
    }
  }

  /** The next request, valid until the next call. */
  private ByteBuffer frame() throws IOException {
    in.clear();
    fill(4);
    int size = in.getInt(0);
    if (4 + size > in.capacity()) {
      in = ByteBuffer.allocateDirect(4 + size);
    }
    in.clear();
    fill(size);
    return in.flip();
  }

  private void fill(int size) throws IOException {
    in.limit(size);
    while (in.hasRemaining()) {
      if (channel.read(in) < 0) {
        throw new EOFException();
      }
    }
  }

  private ByteBuffer answer(ByteBuffer frame) {
    ApiKeys api = ApiKeys.forId(frame.getShort(0));
    short version = frame.getShort(2);
    ByteBufferAccessor request = new ByteBufferAccessor(frame);
    int id = new RequestHeaderData(request, api.requestHeaderVersion(version)).correlationId();
    ApiMessage body =
        switch (api) {
          case API_VERSIONS -> versions();
          case METADATA -> metadata(new MetadataRequestData(request, version));
          case INIT_PRODUCER_ID -> new InitProducerIdResponseData().setProducerId(1);
          case PRODUCE -> produced(new ProduceRequestData(request, version));
          default -> throw new IllegalArgumentException("no producer asks for " + api);
        };
    if (body == null) {
      return null;
    }
    ByteBuffer rest = MessageUtil.toByteBufferAccessor(body, version).buffer();
    boolean tagged = api.responseHeaderVersion(version) > 0;
    ByteBuffer whole = ByteBuffer.allocateDirect(8 + (tagged ? 1 : 0) + rest.remaining());
    whole.putInt(whole.capacity() - 4).putInt(id);
    if (tagged) {
      whole.put((byte) 0);
    }
    return whole.put(rest).flip();
  }

  private static ApiVersionsResponseData versions() {
    ApiVersionsResponseData versions = new ApiVersionsResponseData();
    for (ApiKeys api :
        List.of(
            ApiKeys.API_VERSIONS, ApiKeys.METADATA, ApiKeys.INIT_PRODUCER_ID, ApiKeys.PRODUCE)) {
      versions
          .apiKeys()
          .add(
              new ApiVersion()
                  .setApiKey(api.id)
                  .setMinVersion(api.oldestVersion())
                  .setMaxVersion(api.latestVersion()));
    }
    return versions;
  }

  private MetadataResponseData metadata(MetadataRequestData request) {
    MetadataResponseData metadata = new MetadataResponseData().setClusterId("nothing");
    metadata
        .brokers()
        .add(new MetadataResponseBroker().setNodeId(1).setHost("127.0.0.1").setPort(port));
    if (request.topics() != null) {
      for (var asked : request.topics()) {
        MetadataResponseTopic topic =
            new MetadataResponseTopic().setName(asked.name()).setTopicId(TOPIC_ID);
        for (int i = 0; i < PARTITIONS; i++) {
          topic
              .partitions()
              .add(
                  new MetadataResponsePartition()
                      .setPartitionIndex(i)
                      .setLeaderId(1)
                      .setReplicaNodes(List.of(1))
                      .setIsrNodes(List.of(1)));
        }
        metadata.topics().add(topic);
      }
    }
    return metadata;
  }

  private ProduceResponseData produced(ProduceRequestData request) {
    if (request.acks() == 0) {
      return null;
    }
    ProduceResponseData produced = new ProduceResponseData();
    for (var data : request.topicData()) {
      TopicProduceResponse topic =
          new TopicProduceResponse().setName(data.name()).setTopicId(data.topicId());
      for (var partition : data.partitionData()) {
        topic
            .partitionResponses()
            .add(
                new PartitionProduceResponse()
                    .setIndex(partition.index())
                    .setBaseOffset(offset++)
                    .setLogAppendTimeMs(-1));
      }
      produced.responses().add(topic);
    }
    return produced;
  }
}
