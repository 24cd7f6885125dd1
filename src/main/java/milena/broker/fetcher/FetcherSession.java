package milena.broker.fetcher;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * Implements the follower's side of an incremental fetch session (KIP-227). A request lists only
 * partitions whose fetch position has changed, so idle partitions cost nothing.
 */
final class FetcherSession {
  private int id = FetchMetadata.INVALID_SESSION_ID;
  private int epoch = FetchMetadata.INITIAL_EPOCH;

  /** The partitions that the leader has in its session. */
  private final Set<TopicIdPartition> known = new HashSet<>();

  private final Set<TopicIdPartition> removed = new HashSet<>();

  /** Whether the next request starts a session and names all partitions. */
  boolean isNew() {
    return id == FetchMetadata.INVALID_SESSION_ID;
  }

  /** Removes a partition from the session. */
  void remove(TopicIdPartition partition) {
    if (known.remove(partition)) {
      removed.add(partition);
    }
  }

  /**
   * Adds the changed partitions to the request; for a new session, {@code changed} has all of them.
   */
  void fill(FetchRequestData request, Collection<FetcherPartition> changed, int maxBytes) {
    request.setSessionId(id).setSessionEpoch(epoch);
    Map<Uuid, FetchTopic> topics = new HashMap<>();
    for (FetcherPartition partition : changed) {
      known.add(partition.id());
      removed.remove(partition.id());
      topics
          .computeIfAbsent(
              partition.id().topicId(),
              topicId -> {
                FetchTopic topic = new FetchTopic().setTopicId(topicId);
                request.topics().add(topic);
                return topic;
              })
          .partitions()
          .add(
              new FetchPartition()
                  .setPartition(partition.id().partition())
                  .setCurrentLeaderEpoch(partition.position().leaderEpoch())
                  .setFetchOffset(partition.position().offset())
                  .setLastFetchedEpoch(partition.position().lastEpoch())
                  .setLogStartOffset(partition.position().logStart())
                  .setPartitionMaxBytes(maxBytes));
    }
    Map<Uuid, ForgottenTopic> forgotten = new HashMap<>();
    for (TopicIdPartition partition : removed) {
      forgotten
          .computeIfAbsent(
              partition.topicId(),
              topicId -> {
                ForgottenTopic topic = new ForgottenTopic().setTopicId(topicId);
                request.forgottenTopicsData().add(topic);
                return topic;
              })
          .partitions()
          .add(partition.partition());
    }
    removed.clear();
  }

  /** Continues the session as the leader's response says. */
  void answered(FetchResponseData response) {
    if (isNew()) {
      id = response.sessionId();
      epoch = FetchMetadata.INITIAL_EPOCH;
    }
    if (!isNew()) {
      epoch = FetchMetadata.nextEpoch(epoch);
    }
  }

  /**
   * Starts a new session, because the leader doesn't know this one or may have lost track of it.
   */
  void reset() {
    id = FetchMetadata.INVALID_SESSION_ID;
    epoch = FetchMetadata.INITIAL_EPOCH;
    known.clear();
    removed.clear();
  }
}
