package milena.streams.port;

import java.util.LinkedHashMap;
import java.util.Map;
import milena.client.network.Lane;
import milena.client.network.NetworkCall;
import milena.client.network.PortConfig;
import milena.client.network.PortConnection;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import milena.streams.port.ProduceQueue.Write;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Turns the writes for one broker into Produce requests on one connection. */
final class ProduceLane implements Lane {
  private static final short LATEST_VERSION = 13;

  private final PortConnection connection;
  private final KnownTopics topics;
  private final ProduceQueue waiting;
  private boolean hasSentWithoutAcks;

  ProduceLane(PortConnection connection, KnownTopics topics, PortConfig config) {
    this.connection = connection;
    this.topics = topics;
    this.waiting = new ProduceQueue(config.getInt("max.request.size"));
  }

  void add(Write write) {
    waiting.add(write);
  }

  @Override
  public boolean send(long nowMs) {
    if (hasSentWithoutAcks && !waiting.isEmpty() && connection.isLost()) {
      // With acks=0, a broker reports an error by closing the connection. Unless the sink looks
      // the leaders up again, it may lose all further records.
      hasSentWithoutAcks = false;
      WriteResponse unsent = WriteResponse.rejected(Errors.LEADER_NOT_AVAILABLE);
      waiting.takeAll().forEach(write -> write.response().complete(unsent));
    }
    while (!waiting.isEmpty() && connection.isReady(nowMs)) {
      send(waiting.take(), nowMs);
    }
    return waiting.isEmpty();
  }

  private void send(Map<TopicIdPartition, Write> writes, long nowMs) {
    ProduceRequestData message = message(writes);
    NetworkCall request = NetworkCall.of(message, LATEST_VERSION, nowMs + message.timeoutMs());
    request
        .responseData()
        .thenAccept(response -> respond(writes, (ProduceResponseData) response))
        .exceptionally(
            failure -> {
              writes.values().forEach(write -> write.response().completeExceptionally(failure));
              // On a new connection, they would overtake the retries of the lost writes.
              failWaiting(new DisconnectException("An earlier write to this broker has failed"));
              return null;
            });
    hasSentWithoutAcks = !request.expectsResponse();
    connection.send(request, nowMs);
  }

  private ProduceRequestData message(Map<TopicIdPartition, Write> writes) {
    Map<Uuid, TopicProduceData> byTopic = new LinkedHashMap<>();
    writes.forEach(
        (partition, write) ->
            byTopic
                .computeIfAbsent(
                    partition.topicId(),
                    id -> new TopicProduceData().setTopicId(id).setName(topics.name(id)))
                .partitionData()
                .add(
                    new PartitionProduceData()
                        .setIndex(partition.partition())
                        .setRecords(
                            MemoryRecords.readableRecords(write.request().batch().slice()))));
    WriteRequest first = writes.values().iterator().next().request();
    ProduceRequestData message =
        new ProduceRequestData()
            .setTransactionalId(first.transactionalId())
            .setAcks(first.acks())
            .setTimeoutMs(first.timeoutMs());
    byTopic.values().forEach(topic -> Keyed.add(message.topicData(), topic));
    return message;
  }

  /**
   * @param response null with acks=0
   */
  private void respond(Map<TopicIdPartition, Write> writes, ProduceResponseData response) {
    if (response != null) {
      Iterable<TopicProduceResponse> responses = response.responses();
      for (TopicProduceResponse topic : responses) {
        Uuid id = topics.id(topic.topicId(), topic.name());
        for (PartitionProduceResponse each : topic.partitionResponses()) {
          Write write = writes.get(new TopicIdPartition(id, each.index()));
          if (write != null) {
            write.response().complete(respond(each));
          }
        }
      }
    }
    WriteResponse unnamed =
        new WriteResponse(response == null ? Errors.NONE : Errors.NETWORK_EXCEPTION, null, -1, -1);
    writes.values().forEach(write -> write.response().complete(unnamed));
  }

  private static WriteResponse respond(PartitionProduceResponse response) {
    return new WriteResponse(
        Errors.forCode(response.errorCode()),
        response.errorMessage(),
        response.baseOffset(),
        response.logAppendTimeMs());
  }

  @Override
  public void failWaiting(RuntimeException cause) {
    waiting.takeAll().forEach(write -> write.response().completeExceptionally(cause));
  }
}
