package milena.streams.port;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.client.network.Lane;
import milena.client.network.NetworkCall;
import milena.client.network.PortConfig;
import milena.client.network.PortConnection;
import milena.common.TopicIdPartition;
import milena.streams.link.ReadAnswer;
import milena.streams.port.FetchSchedule.Fetch;
import milena.streams.port.FetchSchedule.Read;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/** Turns the reads for one broker into Fetch requests, as its {@link FetchSchedule} says. */
final class FetchLane implements Lane {
  private static final short LATEST_VERSION = 17;
  private static final int SHORT_WAIT_MS = 10;

  private final List<PortConnection> connections;
  private final KnownTopics topics;
  private final FetchSchedule schedule;
  private final int minBytes;
  private final int maxBytes;
  private final int timeoutMs;

  /** The network client throttles only the connection of the response; a quota covers both. */
  private long throttledUntilMs;

  FetchLane(List<PortConnection> connections, KnownTopics topics, PortConfig config) {
    this.connections = connections;
    this.topics = topics;
    this.minBytes = config.getInt("fetch.min.bytes");
    this.maxBytes = config.getInt("fetch.max.bytes");
    this.timeoutMs = config.getInt("request.timeout.ms");
    // An application that sets a minimum size prefers few fetches to low latency.
    this.schedule = new FetchSchedule(minBytes > 1 ? Integer.MAX_VALUE : SHORT_WAIT_MS);
  }

  void add(Read read) {
    schedule.add(read);
  }

  @Override
  public boolean send(long nowMs) {
    int due = nowMs < throttledUntilMs ? FetchSchedule.NONE : schedule.due();
    if (due == FetchSchedule.NONE) {
      return true;
    }
    if (!connections.get(due).isReady(nowMs)) {
      return false;
    }
    Fetch fetch = schedule.take(due);
    NetworkCall request =
        NetworkCall.of(message(fetch), LATEST_VERSION, nowMs + fetch.waitMs() + timeoutMs);
    request
        .responseData()
        .thenApply(response -> answer(fetch, (FetchResponseData) response))
        .whenComplete(
            (hadRecords, failure) -> {
              schedule.finished(due, fetch, failure != null || hadRecords);
              if (failure != null) {
                fetch
                    .reads()
                    .values()
                    .forEach(read -> read.answer().completeExceptionally(failure));
              }
            });
    connections.get(due).send(request, nowMs);
    return true;
  }

  private FetchRequestData message(Fetch fetch) {
    Map<Uuid, FetchTopic> byTopic = new LinkedHashMap<>();
    fetch
        .reads()
        .forEach(
            (partition, read) ->
                byTopic
                    .computeIfAbsent(
                        partition.topicId(),
                        id -> new FetchTopic().setTopicId(id).setTopic(topics.name(id)))
                    .partitions()
                    .add(
                        new FetchPartition()
                            .setPartition(partition.partition())
                            .setCurrentLeaderEpoch(topics.leaderEpoch(partition))
                            .setFetchOffset(read.request().offset())
                            .setPartitionMaxBytes(read.request().maxBytes())));
    return new FetchRequestData()
        .setMaxWaitMs(fetch.waitMs())
        .setMinBytes(minBytes)
        .setMaxBytes(maxBytes)
        .setIsolationLevel((byte) (fetch.committedOnly() ? 1 : 0))
        .setTopics(new ArrayList<>(byTopic.values()));
  }

  /** Completes all reads of the fetch, and returns whether any of them got records. */
  private boolean answer(Fetch fetch, FetchResponseData response) {
    if (response.throttleTimeMs() > 0) {
      throttledUntilMs = System.currentTimeMillis() + response.throttleTimeMs();
    }
    boolean hadRecords = false;
    for (FetchableTopicResponse topic : response.responses()) {
      Uuid id = topics.id(topic.topicId(), topic.topic());
      for (PartitionData data : topic.partitions()) {
        Read read = fetch.reads().get(new TopicIdPartition(id, data.partitionIndex()));
        if (read == null) {
          continue;
        }
        ReadAnswer answer = FetchResults.answer(data);
        hadRecords |= answer.records().hasRemaining();
        read.answer().complete(answer);
      }
    }
    // A throttled or failed fetch names no partitions.
    ReadAnswer nothing = ReadAnswer.empty(Errors.forCode(response.errorCode()), -1);
    fetch.reads().values().forEach(read -> read.answer().complete(nothing));
    return hadRecords;
  }

  @Override
  public void failWaiting(RuntimeException cause) {
    schedule.takeWaiting().forEach(read -> read.answer().completeExceptionally(cause));
  }
}
