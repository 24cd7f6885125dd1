package milena.streams.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * Maintains a member's share session with one broker, and the locks that it holds there. It has one
 * request in flight. A fetch waits at the broker only while no lock is held, so that it doesn't
 * delay acknowledgements.
 */
final class ShareFetcher {
  /** Keeps a session alive at a broker that the source reaches without a connection. */
  private static final long RENEWAL_INTERVAL_MAX_MS = 15_000;

  /** The acquire mode in which the broker locks no more records than were asked for. */
  private static final byte RECORD_LIMIT = 1;

  private record Place(TopicIdPartition partition, long offset) {}

  private final ShareOptions options;
  private final String memberId;
  private final Map<Place, RecordLock> locks = new HashMap<>();
  private Set<TopicIdPartition> assigned = Set.of();
  private Set<TopicIdPartition> inSession = Set.of();
  private Acknowledgements unsent = new Acknowledgements();
  private Acknowledgements sent = new Acknowledgements();
  private ApiMessage inFlight;
  private int epoch = ShareRequestMetadata.INITIAL_EPOCH;
  private boolean mayFetchFirst;
  private long nextFetchMs = Long.MIN_VALUE;
  private long nextRenewalMs;
  private int lockMs;

  ShareFetcher(ShareOptions options, String memberId) {
    this.options = options;
    this.memberId = memberId;
  }

  /** Sets the assigned partitions that this broker leads. Locks of others stay valid. */
  void assign(Set<TopicIdPartition> partitions) {
    assigned = Set.copyOf(partitions);
  }

  void acknowledge(RecordLock lock, AcknowledgeType type) {
    if (locks.remove(new Place(lock.partition, lock.offset), lock)) {
      unsent.add(lock, type.id);
    }
  }

  /** Whether all records that the stream has got are acknowledged. */
  boolean isDrained() {
    return locks.values().stream().noneMatch(RecordLock::isEmitted);
  }

  boolean isBusy() {
    return inFlight != null;
  }

  /** Whether {@link #next} may return a request later, without a new event. */
  boolean needsTimer(long nowMs) {
    return !isBusy() && (!locks.isEmpty() || nowMs < nextFetchMs);
  }

  /**
   * The request to send now, or null.
   *
   * @param hasDemand whether the stream waits for records
   */
  ApiMessage next(boolean hasDemand, long nowMs) {
    if (isBusy()) {
      return null;
    }
    boolean mayFetch = hasDemand && !assigned.isEmpty() && nowMs >= nextFetchMs;
    if (!locks.isEmpty() && nowMs >= nextRenewalMs) {
      inFlight = renewal(nowMs);
    }
    // Alternate, so that a steady flow of acknowledgements doesn't starve fetches.
    if (!isBusy() && !unsent.isEmpty() && !(mayFetch && mayFetchFirst)) {
      inFlight = acknowledgement(epoch);
      mayFetchFirst = true;
    } else if (!isBusy() && mayFetch) {
      inFlight = fetch();
      mayFetchFirst = false;
    }
    return inFlight;
  }

  /** The session's last request, with which the broker releases all locks; null if none is due. */
  ApiMessage close() {
    if (isBusy() || epoch == ShareRequestMetadata.INITIAL_EPOCH) {
      return null;
    }
    inFlight = acknowledgement(ShareRequestMetadata.FINAL_EPOCH);
    return inFlight;
  }

  private ShareFetchRequestData fetch() {
    boolean mayWait = locks.isEmpty() && unsent.isEmpty();
    ShareFetchRequestData request =
        new ShareFetchRequestData()
            .setGroupId(options.groupId())
            .setMemberId(memberId)
            .setShareSessionEpoch(epoch)
            .setMaxWaitMs(mayWait ? options.fetchMaxWaitMs() : 0)
            .setMinBytes(1)
            .setMaxBytes(options.fetchMaxBytes())
            .setMaxRecords(options.maxPollRecords())
            .setBatchSize(options.maxPollRecords())
            .setShareAcquireMode(RECORD_LIMIT);
    TopicIdPartition.byTopic(assigned)
        .forEach(
            (id, indexes) -> {
              FetchTopic topic = new FetchTopic().setTopicId(id);
              indexes.forEach(
                  i -> Keyed.add(topic.partitions(), new FetchPartition().setPartitionIndex(i)));
              Keyed.add(request.topics(), topic);
            });
    Set<TopicIdPartition> forgotten = new HashSet<>(inSession);
    forgotten.removeAll(assigned);
    List<ForgottenTopic> topics = new ArrayList<>();
    TopicIdPartition.byTopic(forgotten)
        .forEach((id, its) -> topics.add(new ForgottenTopic().setTopicId(id).setPartitions(its)));
    inSession = assigned;
    return request.setForgottenTopicsData(topics);
  }

  private ShareAcknowledgeRequestData acknowledgement(int requestEpoch) {
    sent = unsent;
    unsent = new Acknowledgements();
    return request(requestEpoch);
  }

  /**
   * A renewal is a request of its own: a group may forbid it, and a partition's acknowledgements
   * fail together.
   */
  private ShareAcknowledgeRequestData renewal(long nowMs) {
    lose(lock -> lock.expiryMs <= nowMs);
    nextRenewalMs = nowMs + renewalIntervalMs();
    for (RecordLock lock : locks.values()) {
      if (nowMs < lock.renewUntilMs) {
        sent.add(lock, AcknowledgeType.RENEW.id);
      }
    }
    return sent.isEmpty() ? null : request(epoch).setIsRenewAck(true);
  }

  private long renewalIntervalMs() {
    return Math.min(lockMs / 3, RENEWAL_INTERVAL_MAX_MS);
  }

  private ShareAcknowledgeRequestData request(int requestEpoch) {
    return new ShareAcknowledgeRequestData()
        .setGroupId(options.groupId())
        .setMemberId(memberId)
        .setShareSessionEpoch(requestEpoch)
        .setTopics(sent.topics());
  }

  /** A fetch has succeeded; {@link #acquired}, {@link #gap} and {@link #failed} follow. */
  void fetched(int acquisitionLockMs, long nowMs) {
    boolean hasWaited = ((ShareFetchRequestData) inFlight).maxWaitMs() > 0;
    inFlight = null;
    epoch = ShareRequestMetadata.nextEpoch(epoch);
    // A response without records, such as a throttled one, need not have the duration.
    lockMs = acquisitionLockMs > 0 ? acquisitionLockMs : lockMs;
    nextFetchMs = hasWaited ? nowMs : nowMs + options.retryBackoffMs();
  }

  RecordLock acquired(TopicIdPartition partition, long offset, long nowMs) {
    if (locks.isEmpty()) {
      nextRenewalMs = nowMs + renewalIntervalMs();
    }
    nextFetchMs = nowMs;
    RecordLock lock = new RecordLock(partition, offset, nowMs + lockMs);
    RecordLock expired = locks.put(new Place(partition, offset), lock);
    if (expired != null) {
      expired.result.complete(false);
    }
    return lock;
  }

  /** Acquired offsets without records: transaction markers, or removed by compaction. */
  void gap(TopicIdPartition partition, long first, long last) {
    if (first <= last) {
      unsent.addGap(partition, first, last);
    }
  }

  /** The broker can't serve a partition at the moment. */
  void failed(TopicIdPartition partition, Errors error, long nowMs) {
    nextFetchMs = nowMs + options.retryBackoffMs();
    if (error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH) {
      // Locks end with their leader.
      lose(lock -> lock.partition.equals(partition));
      unsent.take(partition).forEach(lock -> lock.result.complete(false));
    }
  }

  void acknowledged(ShareAcknowledgeResponseData response, long nowMs) {
    ShareAcknowledgeRequestData request = (ShareAcknowledgeRequestData) inFlight;
    for (var topic : response.responses()) {
      for (var each : topic.partitions()) {
        TopicIdPartition partition = new TopicIdPartition(topic.topicId(), each.partitionIndex());
        Errors error = Errors.forCode(each.errorCode());
        for (RecordLock lock : sent.take(partition)) {
          if (!request.isRenewAck()) {
            lock.result.complete(error == Errors.NONE);
          } else if (error == Errors.NONE) {
            lock.expiryMs = nowMs + lockMs;
          }
        }
        if (error != Errors.NONE) {
          failed(partition, error, nowMs);
        }
      }
    }
    sent.lose();
    inFlight = null;
    epoch = ShareRequestMetadata.nextEpoch(epoch);
    if (request.shareSessionEpoch() == ShareRequestMetadata.FINAL_EPOCH) {
      reset(nowMs);
    }
  }

  /** The session has ended, or its state is unknown. The next fetch opens a new one. */
  void reset(long nowMs) {
    inFlight = null;
    epoch = ShareRequestMetadata.INITIAL_EPOCH;
    inSession = Set.of();
    nextFetchMs = nowMs + options.retryBackoffMs();
    sent.lose();
    unsent.lose();
    lose(lock -> true);
  }

  private void lose(Predicate<RecordLock> which) {
    List<RecordLock> lost = locks.values().stream().filter(which).toList();
    locks.values().removeIf(which);
    lost.forEach(lock -> lock.result.complete(false));
  }
}
