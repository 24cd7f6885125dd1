package milena.streams.engine;

import akka.Done;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.streams.ConsumerSettings;
import milena.streams.core.AuthorizationErrors;
import milena.streams.core.ConsumerGroupMember;
import milena.streams.core.FeedState;
import milena.streams.core.PendingCommits;
import milena.streams.core.Position;
import milena.streams.engine.OffsetCommit.TopicKey;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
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

  /** The time for all brokers to learn of a topic that one of them doesn't know yet. */
  private static final Duration METADATA_DELAY = Duration.ofSeconds(1);

  /** A member that was removed from its group can't commit until it has joined again. */
  private static final long FLUSH_TIMEOUT_MS = 3_000;

  private final CoordinatorLink coordinator;
  private final ConsumerSettings<?, ?> settings;
  private final ConsumerSession.Parts parts;
  private final PartitionFeeds.Assigned feeds;
  private final SourcePlugins<?, ?> plugins;
  private final SerialExecutor owner;
  private final Duration backoff;
  private final PendingCommits<CompletableFuture<Done>> pending = new PendingCommits<>();

  GroupOffsets(ConsumerSession.Parts parts, SerialExecutor owner) {
    this.coordinator = parts.queries().coordinator();
    this.settings = parts.settings();
    this.parts = parts;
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
              feeds.all().stream()
                  .map(feed -> feed.query(FeedState::committed))
                  .filter(Objects::nonNull)
                  .toList());
    }
  }

  /** Skips a turn while another commit is in progress, which it could overwrite. */
  private void repeat(Duration interval, Supplier<List<Position>> positions) {
    owner.later(
        interval,
        () -> {
          if (isIdle()) {
            commitUnrequested(positions.get());
          }
          repeat(interval, positions);
        });
  }

  private List<Position> autoCommits() {
    return settings.isEnabled("enable.auto.commit")
        ? feeds.all().stream().map(PartitionFeed::nextToEmit).filter(Objects::nonNull).toList()
        : List.of();
  }

  /**
   * Completes when the requested commits have ended, and with auto-commit the present positions.
   */
  CompletionStage<Done> flush() {
    return commitUnrequested(autoCommits())
        .completeOnTimeout(Done.getInstance(), FLUSH_TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<Done> commitUnrequested(List<Position> positions) {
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
  private void commitNext() {
    while (pending.isReady()) {
      OffsetCommit commit = OffsetCommit.of(pending.begin().values(), parts);
      if (!commit.topics().isEmpty()) {
        long startNanos = System.nanoTime();
        owner.onComplete(
            commit.send(coordinator),
            (error, failure) -> onResponse(commit, startNanos, error, failure));
        return;
      }
      pending.end().forEach(done -> done.complete(Done.getInstance()));
    }
  }

  private void onResponse(
      OffsetCommit commit, long startNanos, Errors response, Throwable failure) {
    Errors error = failure == null ? response : Calls.error(failure);
    if (error == Errors.NONE) {
      onCommitted(commit, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
      pending.end().forEach(done -> done.complete(Done.getInstance()));
      commitNext();
    } else if (isRetriable(error)) {
      retry(
          commit,
          error,
          () -> {
            pending.retry();
            commitNext();
          });
    } else {
      Set<TopicPartition> partitions =
          commit.positions().stream().map(Position::partition).collect(Collectors.toSet());
      RuntimeException cause =
          isNoMember(error)
              ? new CommitFailedException(
                  "The group has active members, so a source with assigned partitions can't"
                      + " commit for it")
              : failure != null
                  ? Calls.cause(failure)
                  : AuthorizationErrors.exception(error, groupId(), partitions);
      pending.end().forEach(done -> done.completeExceptionally(cause));
      commitNext();
    }
  }

  private void retry(OffsetCommit commit, Errors error, Runnable again) {
    if (error == Errors.UNKNOWN_TOPIC_ID || error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
      owner.later(METADATA_DELAY, () -> findDeletedTopics(commit, again));
      return;
    }
    if (error.exception() instanceof RetriableException
        && error != Errors.CONCURRENT_TRANSACTIONS) {
      coordinator.forget();
    }
    owner.later(backoff, again);
  }

  private void findDeletedTopics(OffsetCommit commit, Runnable next) {
    List<String> names = commit.topics().keySet().stream().map(TopicKey::name).distinct().toList();
    owner.onComplete(
        parts.queries().topics().describe(names),
        (found, failure) -> {
          for (TopicKey topic : commit.topics().keySet()) {
            if (failure == null && found.stream().noneMatch(each -> each.id().equals(topic.id()))) {
              LOG.warn(
                  "Dropping the group {}'s offsets of the deleted topic {}",
                  groupId(),
                  topic.name());
              feeds.all().stream()
                  .filter(feed -> feed.partition().topic().equals(topic.name()))
                  .forEach(feed -> feed.update(state -> state.onDeleted(topic.id())));
            }
          }
          next.run();
        });
  }

  private void onCommitted(OffsetCommit commit, long tookMs) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (Position each : commit.positions()) {
      if (feeds.isCurrent(each)) {
        feeds.get(each.partition()).update(state -> state.onCommitted(each));
      }
      offsets.put(
          each.partition(),
          new OffsetAndMetadata(
              each.offset(), MetadataQueries.epoch(each.leaderEpoch()), each.metadata()));
    }
    plugins.metrics().committed(tookMs);
    plugins.onCommit(offsets);
    if (tookMs > settings.commitTimeWarning().toMillis()) {
      LOG.warn("A commit of the group {} took {} ms (commit-time-warning)", groupId(), tookMs);
    }
  }

  /** Whether a retry may succeed: a member rejoins its group by itself. */
  private boolean isRetriable(Errors error) {
    boolean isTheMembers = error == Errors.REBALANCE_IN_PROGRESS || isNoMember(error);
    return parts.member() != null && isTheMembers
        || error.exception() instanceof RetriableException;
  }

  private static boolean isNoMember(Errors error) {
    return error == Errors.UNKNOWN_MEMBER_ID
        || error == Errors.ILLEGAL_GENERATION
        || error == Errors.STALE_MEMBER_EPOCH
        || error == Errors.GROUP_ID_NOT_FOUND;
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
    OffsetCommit commit = OffsetCommit.of(positions, parts);
    owner.onComplete(
        commit.addTo(to, coordinator),
        (response, failure) -> {
          Errors error = failure == null ? response : Calls.error(failure);
          if (error == Errors.NONE) {
            done.complete(Done.getInstance());
          } else if (error == Errors.CONCURRENT_TRANSACTIONS
              || error.exception() instanceof RetriableException
              || isEpochBehind(error)) {
            retry(commit, error, () -> add(positions, to, done));
          } else if (failure != null) {
            done.completeExceptionally(Calls.cause(failure));
          } else {
            done.completeExceptionally(isNoMember(error) ? lostPartitions() : error.exception());
          }
        });
  }

  /** Under the consumer protocol, any heartbeat can advance the epoch of a member. */
  private boolean isEpochBehind(Errors error) {
    return parts.member() instanceof ConsumerGroupMember
        && (error == Errors.STALE_MEMBER_EPOCH || error == Errors.ILLEGAL_GENERATION);
  }

  private static CommitFailedException lostPartitions() {
    return new CommitFailedException(
        "The group has given partitions of the transaction to another member");
  }
}
