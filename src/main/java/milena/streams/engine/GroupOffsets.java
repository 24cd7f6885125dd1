package milena.streams.engine;

import akka.Done;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.common.LibraryBridge;
import milena.streams.ConsumerSettings;
import milena.streams.core.AuthorizationErrors;
import milena.streams.core.GroupMember;
import milena.streams.core.PendingCommits;
import milena.streams.core.Position;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits one source's offsets, by themselves or in the transactions of sinks. Commits are retried
 * until their timeout while the group rebalances or its coordinator is missing. It is owned by the
 * session's actor.
 */
final class GroupOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);
  private static final short COMMIT_VERSION = 8;

  /** The first version with which the broker adds the group to the transaction. */
  private static final short TRANSACTIONAL_VERSION = 5;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A member that was removed from its group can't commit until it has joined again. */
  private static final long FLUSH_TIMEOUT_MS = 3_000;

  private final CoordinatorLink coordinator;
  private final ConsumerSettings<?, ?> settings;
  private final GroupMember member;
  private final PartitionFeeds.Assigned feeds;
  private final SourcePlugins<?, ?> plugins;
  private final SerialExecutor owner;
  private final Duration backoff;
  private final Runnable commitNext = this::commitNext;
  private final PendingCommits<CompletableFuture<Done>> pending = new PendingCommits<>();

  GroupOffsets(ConsumerSession.Parts parts, SerialExecutor owner) {
    this.coordinator = parts.queries().coordinator();
    this.settings = parts.settings();
    this.member = parts.member();
    this.feeds = parts.assigned();
    this.plugins = parts.plugins();
    this.owner = owner;
    this.backoff = Duration.ofMillis(settings.number("retry.backoff.ms"));
  }

  /** Starts the periodic commits, if the settings have any. */
  void startTimers() {
    if (settings.isEnabled("enable.auto.commit")) {
      repeat(Duration.ofMillis(settings.number("auto.commit.interval.ms")), this::autoCommits);
    }
    if (!settings.commitRefreshInterval().isZero()) {
      repeat(
          settings.commitRefreshInterval(),
          () ->
              feeds.all().stream().map(PartitionFeed::committed).filter(Objects::nonNull).toList());
    }
  }

  /** Skips a turn while another commit is in progress, which it could overwrite. */
  private void repeat(Duration interval, Supplier<List<Position>> positions) {
    owner.later(
        interval,
        () -> {
          if (isIdle()) {
            commitUnasked(positions.get());
          }
          repeat(interval, positions);
        });
  }

  private List<Position> autoCommits() {
    List<Position> positions = new ArrayList<>();
    if (settings.isEnabled("enable.auto.commit")) {
      for (PartitionFeed feed : feeds.all()) {
        long offset = feed.position();
        if (offset >= 0) {
          positions.add(new Position(feed.partition(), feed.reading(), offset, -1, ""));
        }
      }
    }
    return positions;
  }

  /**
   * Completes when the requested commits have ended, and with auto-commit the present positions.
   */
  CompletionStage<Done> flush() {
    return commitUnasked(autoCommits())
        .completeOnTimeout(Done.getInstance(), FLUSH_TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<Done> commitUnasked(List<Position> positions) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    commit(positions, done);
    return done.exceptionally(
        failure -> {
          LOG.warn("A commit of the group {} failed: {}", groupId(), failure.toString());
          return Done.getInstance();
        });
  }

  private String groupId() {
    return settings.groupId().orElseThrow();
  }

  /** Whether there is nothing to commit. */
  boolean isIdle() {
    return pending.isEmpty();
  }

  void commit(Collection<Position> positions, CompletableFuture<Done> done) {
    pending.add(positions, done);
    commitNext();
  }

  /** Starts the next commit, unless one is in progress. */
  void commitNext() {
    while (pending.isReady()) {
      Map<TopicPartition, Position> now = pending.begin(feeds::isCurrent);
      if (!now.isEmpty()) {
        send(now);
        return;
      }
      pending.end().forEach(done -> done.complete(Done.getInstance()));
    }
  }

  private void send(Map<TopicPartition, Position> positions) {
    Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
    for (Position each : positions.values()) {
      topics
          .computeIfAbsent(
              each.partition().topic(), name -> new OffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(each.partition().partition())
                  .setCommittedOffset(each.offset())
                  .setCommittedLeaderEpoch(each.leaderEpoch())
                  .setCommittedMetadata(each.metadata()));
    }
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(groupId())
            .setMemberId(member == null ? "" : member.memberId())
            .setGenerationIdOrMemberEpoch(member == null ? -1 : member.generation())
            .setGroupInstanceId(settings.groupInstanceId().orElse(null))
            .setTopics(new ArrayList<>(topics.values()));
    long startNanos = System.nanoTime();
    owner.onComplete(
        coordinator.ask(request, COMMIT_VERSION, TIMEOUT),
        (answer, failure) -> onAnswer(positions, startNanos, answer, failure));
  }

  private void onAnswer(
      Map<TopicPartition, Position> positions,
      long startNanos,
      ApiMessage answer,
      Throwable failure) {
    Errors error =
        failure == null ? lastError((OffsetCommitResponseData) answer) : Calls.error(failure);
    if (error == Errors.NONE) {
      onCommitted(positions, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
      pending.end().forEach(done -> done.complete(Done.getInstance()));
      commitNext();
    } else if (isRetriable(error)) {
      if (failure != null
          || error == Errors.NOT_COORDINATOR
          || error == Errors.COORDINATOR_NOT_AVAILABLE) {
        coordinator.forget();
      }
      pending.retry();
      owner.later(backoff, commitNext);
    } else {
      RuntimeException cause =
          isNoMember(error)
              ? new CommitFailedException(
                  "The group has active members, so a source with assigned partitions can't"
                      + " commit for it")
              : failure != null
                  ? Calls.cause(failure)
                  : AuthorizationErrors.exception(error, groupId(), positions.keySet());
      pending.end().forEach(done -> done.completeExceptionally(cause));
      commitNext();
    }
  }

  private void onCommitted(Map<TopicPartition, Position> positions, long tookMs) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    positions.forEach(
        (partition, each) -> {
          if (feeds.isCurrent(each)) {
            feeds.get(partition).committed(each);
          }
          offsets.put(
              partition,
              new OffsetAndMetadata(
                  each.offset(), MetadataQueries.epoch(each.leaderEpoch()), each.metadata()));
        });
    plugins.metrics().committed(tookMs);
    plugins.onCommit(offsets);
    if (tookMs > settings.commitTimeWarning().toMillis()) {
      LOG.warn("A commit of the group {} took {} ms (commit-time-warning)", groupId(), tookMs);
    }
  }

  /** Whether a retry may succeed: a member rejoins its group by itself. */
  private boolean isRetriable(Errors error) {
    boolean isTheMembers = error == Errors.REBALANCE_IN_PROGRESS || isNoMember(error);
    return member != null && isTheMembers || error.exception() instanceof RetriableException;
  }

  private static boolean isNoMember(Errors error) {
    return error == Errors.UNKNOWN_MEMBER_ID || error == Errors.ILLEGAL_GENERATION;
  }

  private static Errors lastError(OffsetCommitResponseData answer) {
    return lastError(
        answer.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(each -> each.errorCode()));
  }

  private static Errors lastError(TxnOffsetCommitResponseData answer) {
    return lastError(
        answer.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(each -> each.errorCode()));
  }

  private static Errors lastError(Stream<Short> codes) {
    return codes
        .map(Errors::forCode)
        .reduce(Errors.NONE, (last, next) -> next == Errors.NONE ? last : next);
  }

  /**
   * Adds offsets to a transaction, with repetitions until the sink gives up. The group takes them
   * only from a member of its present generation.
   *
   * @param done fails if the group has given a partition to another member
   */
  void add(Collection<Position> positions, OpenTransaction to, CompletableFuture<Done> done) {
    if (done.isDone()) {
      return;
    }
    if (!positions.stream().allMatch(feeds::isCurrent)) {
      done.completeExceptionally(lostPartitions());
      return;
    }
    coordinator
        .ask(request(positions, to), TRANSACTIONAL_VERSION, TIMEOUT)
        .handle(
            (answer, failure) ->
                failure == null
                    ? lastError((TxnOffsetCommitResponseData) answer)
                    : Calls.error(failure))
        .thenAccept(
            error -> owner.then(() -> onAdded(error, done, () -> add(positions, to, done))));
  }

  private void onAdded(Errors error, CompletableFuture<Done> done, Runnable again) {
    if (error == Errors.NONE) {
      done.complete(Done.getInstance());
    } else if (error == Errors.CONCURRENT_TRANSACTIONS) {
      owner.later(backoff, again);
    } else if (error.exception() instanceof RetriableException) {
      coordinator.forget();
      owner.later(backoff, again);
    } else {
      done.completeExceptionally(isNoMember(error) ? lostPartitions() : error.exception());
    }
  }

  private TxnOffsetCommitRequestData request(Collection<Position> positions, OpenTransaction to) {
    Map<String, TxnOffsetCommitRequestTopic> topics = new HashMap<>();
    for (Position each : positions) {
      topics
          .computeIfAbsent(
              each.partition().topic(), name -> new TxnOffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new TxnOffsetCommitRequestPartition()
                  .setPartitionIndex(each.partition().partition())
                  .setCommittedOffset(each.offset())
                  .setCommittedLeaderEpoch(each.leaderEpoch())
                  .setCommittedMetadata(each.metadata()));
    }
    return LibraryBridge.withGeneration(
            new TxnOffsetCommitRequestData(), member == null ? -1 : member.generation())
        .setTransactionalId(to.transactionalId())
        .setProducerId(to.producer().producerId())
        .setProducerEpoch(to.producer().producerEpoch())
        .setGroupId(groupId())
        .setMemberId(member == null ? "" : member.memberId())
        .setGroupInstanceId(settings.groupInstanceId().orElse(null))
        .setTopics(new ArrayList<>(topics.values()));
  }

  private static CommitFailedException lostPartitions() {
    return new CommitFailedException(
        "The group has given partitions of the transaction to another member");
  }
}
