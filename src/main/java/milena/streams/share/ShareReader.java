package milena.streams.share;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.client.Calls;
import milena.common.TopicIdPartition;
import milena.streams.ConsumerSettings;
import milena.streams.core.AuthorizationErrors;
import milena.streams.core.ChunkReader;
import milena.streams.engine.MetadataQueries;
import milena.streams.engine.SerialExecutor;
import milena.streams.source.MembershipLog;
import milena.streams.source.SourceMetrics;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Fetches and acknowledges records for one member of a share group. It runs on the source's actor.
 */
final class ShareReader implements AutoCloseable {
  /** The first version with renewals, and with a strict limit of records. */
  private static final short VERSION = 2;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ShareOptions options;
  private final MetadataQueries queries;
  private final ShareMembership membership;
  private final ChunkReader chunks;
  private final SourceMetrics metrics;
  private final SerialExecutor owner;
  private final Runnable onChange;
  private final Map<Integer, ShareFetcher> fetchers = new HashMap<>();
  private final ShareBuffer buffer;

  /**
   * @param onChange runs on the owner when there may be records, or {@link #send} has work
   */
  ShareReader(
      ShareSourceSession.Parts parts, MembershipLog log, SerialExecutor owner, Runnable onChange) {
    ConsumerSettings<?, ?> settings = parts.settings();
    this.buffer = parts.buffer();
    this.options = ShareOptions.of(settings);
    this.queries = new MetadataQueries(settings);
    this.membership =
        new ShareMembership(options, parts.topics(), queries.link(), log, owner, this::route);
    this.chunks = new ChunkReader(settings.isEnabled("check.crcs"));
    this.metrics = parts.plugins().metrics();
    this.owner = owner;
    this.onChange = onChange;
    membership.join();
    queries.watchConnection(owner);
  }

  private void route() {
    Map<Integer, Set<TopicIdPartition>> byLeader = membership.byLeader();
    for (int leader : byLeader.keySet()) {
      fetchers.computeIfAbsent(leader, first -> new ShareFetcher(options, membership.memberId));
    }
    fetchers.forEach((broker, each) -> each.assign(byLeader.getOrDefault(broker, Set.of())));
    onChange.run();
  }

  /** Whether all records that the stream has taken are acknowledged. */
  boolean isDrained() {
    return fetchers.values().stream().allMatch(ShareFetcher::isDrained);
  }

  /**
   * Sends the requests that are due.
   *
   * @param hasDemand whether the stream waits for records
   */
  void send(boolean hasDemand) {
    long nowMs = nowMs();
    boolean needsTimer = false;
    for (Map.Entry<Integer, ShareFetcher> each : fetchers.entrySet()) {
      call(each.getKey(), each.getValue().next(hasDemand, nowMs));
      needsTimer |= each.getValue().needsTimer(nowMs);
    }
    if (needsTimer) {
      owner.later(Duration.ofMillis(options.retryBackoffMs()), onChange);
    }
  }

  /**
   * Sends the last acknowledgements and closes the share sessions.
   *
   * @return whether all are closed; if not, call it again after the next change
   */
  boolean closeSessions() {
    fetchers.forEach((broker, each) -> call(broker, each.close()));
    return fetchers.values().stream().noneMatch(ShareFetcher::isBusy);
  }

  CompletionStage<?> leave() {
    return membership.leave();
  }

  private void call(int broker, ApiMessage request) {
    if (request != null) {
      owner.onComplete(
          queries
              .link()
              .call(broker, request, VERSION, TIMEOUT.plusMillis(options.fetchMaxWaitMs())),
          (response, failure) -> responded(fetchers.get(broker), response, failure));
    }
  }

  private void responded(ShareFetcher fetcher, ApiMessage response, Throwable failure) {
    try {
      if (response instanceof ShareFetchResponseData fetched) {
        throwIfAny(fetched.errorCode());
        fetched(fetcher, fetched);
      } else if (response instanceof ShareAcknowledgeResponseData acknowledged) {
        throwIfAny(acknowledged.errorCode());
        fetcher.acknowledged(acknowledged, nowMs());
      } else {
        throw Calls.cause(failure);
      }
    } catch (RuntimeException e) {
      fetcher.reset(nowMs());
      retryOrFail(e);
    }
    onChange.run();
  }

  private void throwIfAny(short errorCode) {
    if (errorCode != Errors.NONE.code()) {
      throw AuthorizationErrors.exception(Errors.forCode(errorCode), options.groupId(), List.of());
    }
  }

  private void fetched(ShareFetcher fetcher, ShareFetchResponseData response) {
    long nowMs = nowMs();
    fetcher.fetched(response.acquisitionLockTimeoutMs(), nowMs);
    int bytes = 0;
    for (var topic : response.responses()) {
      String name = membership.nameOf(topic.topicId());
      for (var data : topic.partitions()) {
        TopicIdPartition id = new TopicIdPartition(topic.topicId(), data.partitionIndex());
        Errors error = Errors.forCode(data.errorCode());
        if (error != Errors.NONE) {
          fetcher.failed(id, error, nowMs);
          TopicPartition partition = new TopicPartition(name, id.partition());
          retryOrFail(AuthorizationErrors.exception(error, options.groupId(), List.of(partition)));
        } else if (!data.acquiredRecords().isEmpty()) {
          buffer.addAll(AcquiredRecord.read(name, id, data, chunks, fetcher, nowMs));
          bytes += data.records().sizeInBytes();
        }
      }
    }
    metrics.fetched(bytes);
  }

  /** Kafka counts a corrupt batch as retriable, but each attempt would use up a delivery. */
  private void retryOrFail(RuntimeException failure) {
    if (failure instanceof RetriableException
        && Errors.forException(failure) != Errors.CORRUPT_MESSAGE) {
      membership.lookUpSoon();
    } else {
      owner.failed(failure);
    }
  }

  static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Override
  public void close() {
    fetchers.values().forEach(each -> each.reset(nowMs()));
    chunks.close();
    queries.close();
  }
}
