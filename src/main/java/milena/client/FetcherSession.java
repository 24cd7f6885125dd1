package milena.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * Implements the client's side of an incremental fetch session (KIP-227). A request lists only
 * partitions whose fetch position has changed, so idle partitions cost nothing.
 */
public final class FetcherSession {
  private int id = FetchMetadata.INVALID_SESSION_ID;
  private int epoch = FetchMetadata.INITIAL_EPOCH;

  /** The partitions that the broker has in its session. */
  private final Set<TopicIdPartition> known = new HashSet<>();

  private final Set<TopicIdPartition> removed = new HashSet<>();

  /** Whether the next request starts a session and names all partitions. */
  public boolean isNew() {
    return epoch == FetchMetadata.INITIAL_EPOCH;
  }

  /** Removes a partition from the session. */
  public void remove(TopicIdPartition partition) {
    if (known.remove(partition)) {
      removed.add(partition);
    }
  }

  /**
   * Adds the changed partitions to the request; for a new session, {@code changed} has all of them.
   */
  public void fill(
      FetchRequestData request,
      Collection<TopicIdPartition> changed,
      Function<TopicIdPartition, FetchPartition> positions) {
    request.setSessionId(id).setSessionEpoch(epoch);
    Map<Uuid, FetchTopic> topics = new HashMap<>();
    for (TopicIdPartition partition : changed) {
      known.add(partition);
      removed.remove(partition);
      topics
          .computeIfAbsent(
              partition.topicId(),
              topicId -> {
                FetchTopic topic = new FetchTopic().setTopicId(topicId);
                request.topics().add(topic);
                return topic;
              })
          .partitions()
          .add(positions.apply(partition));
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

  /** Continues the session as the broker's response says. */
  public void responded(FetchResponseData response) {
    if (isNew()) {
      id = response.sessionId();
    }
    if (id == FetchMetadata.INVALID_SESSION_ID) {
      restart(); // the broker has no free cache slot
    } else {
      epoch = FetchMetadata.nextEpoch(epoch);
    }
  }

  /** Starts a new session with a request that also closes this one. */
  public void restart() {
    epoch = FetchMetadata.INITIAL_EPOCH;
    known.clear();
    removed.clear();
  }

  /** Returns the request that closes the session, if there is a session. */
  public Optional<FetchRequestData> close() {
    int closed = id;
    id = FetchMetadata.INVALID_SESSION_ID;
    restart();
    return closed == FetchMetadata.INVALID_SESSION_ID
        ? Optional.empty()
        : Optional.of(
            new FetchRequestData().setSessionId(closed).setSessionEpoch(FetchMetadata.FINAL_EPOCH));
  }
}
