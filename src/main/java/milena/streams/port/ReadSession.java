package milena.streams.port;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.client.FetcherSession;
import milena.common.TopicIdPartition;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.port.FetchSchedule.Read;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps the fetch session of one connection equal to the reads of its next fetch, and supplies what
 * an incremental response leaves out.
 */
final class ReadSession {
  private final FetcherSession session = new FetcherSession();
  private final KnownTopics topics;
  private final Map<TopicIdPartition, FetchPartition> sent = new HashMap<>();
  private final Map<TopicIdPartition, Long> highWatermarks = new HashMap<>();
  private Errors lastError = Errors.NONE;

  ReadSession(KnownTopics topics) {
    this.topics = topics;
  }

  /** Returns a request with the differences between these reads and the previous ones. */
  FetchRequestData request(Map<TopicIdPartition, Read> reads) {
    for (TopicIdPartition partition : List.copyOf(sent.keySet())) {
      if (topics.name(partition.topicId()).isEmpty()) {
        // Kafka 3.0 identifies topics by name, and would confuse a recreated one with this one.
        session.restart();
      }
      if (!reads.containsKey(partition)) {
        session.remove(partition);
        sent.remove(partition);
        highWatermarks.remove(partition);
      }
    }
    List<TopicIdPartition> changed = new ArrayList<>();
    reads.forEach(
        (partition, read) -> {
          FetchPartition position = position(read.request());
          if (!position.equals(sent.put(partition, position)) || session.isNew()) {
            changed.add(partition);
          }
        });
    FetchRequestData request = new FetchRequestData();
    session.fill(request, changed, sent::get);
    request.topics().forEach(topic -> topic.setTopic(topics.name(topic.topicId())));
    request.forgottenTopicsData().forEach(topic -> topic.setTopic(topics.name(topic.topicId())));
    return request;
  }

  private FetchPartition position(ReadRequest read) {
    return new FetchPartition()
        .setPartition(read.partition().partition())
        .setCurrentLeaderEpoch(
            read.leaderEpoch() >= 0 ? read.leaderEpoch() : topics.leaderEpoch(read.partition()))
        .setFetchOffset(read.offset())
        .setPartitionMaxBytes(read.maxBytes());
  }

  /** Continues the session, and returns the partitions that the response lists. */
  Map<TopicIdPartition, PartitionData> received(FetchResponseData response) {
    Errors error = Errors.forCode(response.errorCode());
    // An evicted session is no error of the reads: the full fetch that follows decides.
    lastError = session.isNew() ? error : Errors.NONE;
    if (error != Errors.NONE) {
      session.restart();
      return Map.of();
    }
    session.responded(response);
    Map<TopicIdPartition, PartitionData> listed = new HashMap<>();
    for (FetchableTopicResponse topic : response.responses()) {
      Uuid id = topics.id(topic.topicId(), topic.topic());
      for (PartitionData data : topic.partitions()) {
        TopicIdPartition partition = new TopicIdPartition(id, data.partitionIndex());
        if (sent.containsKey(partition)) {
          listed.put(partition, data);
          highWatermarks.put(partition, data.highWatermark());
        }
      }
    }
    return listed;
  }

  /** The result for a partition that the last response did not list. */
  ReadResponse unlisted(TopicIdPartition partition) {
    return ReadResponse.empty(lastError, highWatermarks.getOrDefault(partition, -1L));
  }

  /** The broker may or may not have seen the last request. */
  void failed() {
    session.restart();
  }

  /** Returns the request that frees the broker's cache slot, if there is one. */
  Optional<FetchRequestData> close() {
    return session.close();
  }
}
