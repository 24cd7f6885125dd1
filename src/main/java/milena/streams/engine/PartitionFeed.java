package milena.streams.engine;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.client.Calls;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.core.Chunk;
import milena.streams.core.FeedCursor;
import milena.streams.core.FeedState;
import milena.streams.core.Position;
import milena.streams.core.ReadPosition;
import milena.streams.core.ReadPosition.Deliver;
import milena.streams.core.ReadPosition.Fail;
import milena.streams.core.ReadPosition.FetchNext;
import milena.streams.core.ReadPosition.Request;
import milena.streams.core.ReadPosition.Reset;
import milena.streams.core.ReadPosition.Retry;
import milena.streams.core.ReadPosition.Verdict;
import milena.streams.core.SourceBudget;
import milena.streams.engine.FeedAllowance.Grant;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one partition: one request is in flight at a time, and one chunk is read ahead of the
 * stream, as far as the source's {@link SourceBudget} allows. When the leader changes, it continues
 * where the new leader's log diverges, if it does. It is thread-safe; its lock is held only briefly
 * for each chunk.
 */
public final class PartitionFeed {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFeed.class);
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Settings for reading partitions.
   *
   * @param followsName whether a recreated topic takes the place of the deleted one
   * @param onFailure called on any thread
   * @param onEnd called on any thread when a feed has reached its end offset
   */
  record ReadSettings(
      FeedRequests requests,
      SourceBudget budget,
      MetadataQueries queries,
      int backoffMs,
      boolean followsName,
      Consumer<Throwable> onFailure,
      Runnable onEnd) {}

  record Fetched(FeedCursor cursor, Chunk chunk) {}

  private final TopicPartition partition;
  private final GroupTopicPartition key;
  private final long reading;
  private final FeedState state;
  private final ReadSettings readSettings;
  private final SourceBudget.Account account;
  private final FeedAllowance allowance;

  /** Null while the stream doesn't read the feed. */
  private Runnable onReady;

  /** Kept while its requests succeed, since another broker's metadata may be older. May be null. */
  private Topic route;

  /** The id of the topic that is confirmed to have replaced this one, or null. */
  private Uuid successor;

  /** The cursor, unless the feed is paused or closed. */
  private volatile FeedCursor delivering;

  /** Completes with a sink that got its first offset from the present reader; null if none did. */
  private final AtomicReference<CompletableFuture<?>> ownSink = new AtomicReference<>();

  private Throwable failure;
  private boolean isPaused;
  private boolean isClosed;

  /** Whether the reader should call {@link #evict}. */
  private boolean isEvictionDue;

  /** Whether the chunks were evicted, and the stream has not asked for a record since. */
  private boolean isDormant;

  private long highWatermark = -1;
  private long emptyReads;
  private long workedNanos = System.nanoTime();

  /**
   * @param groupId empty without a group
   * @param reading number of this assignment of the partition
   * @param endOffset the first offset that is not delivered
   */
  PartitionFeed(
      TopicPartition partition,
      String groupId,
      long reading,
      long endOffset,
      ReadSettings readSettings) {
    this.partition = partition;
    this.key = new GroupTopicPartition(groupId, partition.topic(), partition.partition());
    this.reading = reading;
    this.state = new FeedState(partition, reading, endOffset);
    this.readSettings = readSettings;
    this.account = readSettings.budget().open(this::fetchNext, this::onEvictionDue);
    this.allowance = new FeedAllowance(account);
  }

  TopicPartition partition() {
    return partition;
  }

  GroupTopicPartition key() {
    return key;
  }

  /** The number of this assignment of the partition. */
  long reading() {
    return reading;
  }

  void onFirstOffsetOf(CompletableFuture<?> sinkEnded) {
    ownSink.set(sinkEnded);
  }

  /** Returns the end of the last reader's own sink, if it has one, and forgets that sink. */
  Optional<CompletableFuture<?>> takeOwnSink() {
    return Optional.ofNullable(ownSink.getAndSet(null));
  }

  /** Reads the state under the lock. */
  synchronized <T> T query(Function<FeedState, T> query) {
    return query.apply(state);
  }

  /** Changes the state under the lock, in a way that makes no request due. */
  synchronized void update(Consumer<FeedState> update) {
    update.accept(state);
  }

  synchronized boolean hasStart() {
    return state.cursor() != null;
  }

  /** Sets the start, unless a seek has. */
  void startAt(ReadPosition position) {
    change(
        () -> {
          if (!hasStart()) {
            state.seek(position);
          }
        });
  }

  /**
   * Drops what was fetched, and continues at this position. A partition whose own source has
   * completed stays at its end, since nobody would read it again.
   */
  void seek(ReadPosition position) {
    change(
        () -> {
          if (!isClosed || !isAtEnd()) {
            state.seek(position);
          }
        });
  }

  /**
   * Starts reading.
   *
   * @param ready called on any thread when {@link #poll} may have a chunk, or the feed has ended
   */
  void start(Runnable ready) {
    change(() -> onReady = ready);
  }

  /** The present reader stops; the next one continues where it ended. */
  void stop() {
    change(() -> onReady = null);
  }

  /** Pauses or resumes delivery. */
  void pause(boolean paused) {
    change(() -> isPaused = paused);
  }

  /** Stops reading. */
  void close() {
    end(null);
  }

  /**
   * Stops reading.
   *
   * @param cause why the source has failed, or null
   */
  void end(Throwable cause) {
    change(
        () -> {
          failure = isClosed ? failure : cause;
          isClosed = true;
          account.close();
          if (hasStart()) {
            state.cursor().clear();
          }
        });
  }

  /** Changes the state under the lock, then fetches if that is due and wakes the reader. */
  private void change(Runnable change) {
    synchronized (this) {
      change.run();
      publish();
    }
    fetchNext();
    wakeReader();
  }

  private void publish() {
    delivering = isPaused || isClosed ? null : state.cursor();
    account.hold(hasStart() ? state.cursor().heldBytes() : 0);
  }

  private void onEvictionDue() {
    change(
        () -> {
          isEvictionDue = true;
          if (onReady == null) {
            evict();
          }
        });
  }

  synchronized boolean isEvictionDue() {
    return isEvictionDue;
  }

  /** Frees the chunks for other partitions. The reader must have returned its own. */
  synchronized void evict() {
    isEvictionDue = false;
    if (!isClosed && !state.cursor().isDrained()) {
      state.evict(readSettings.budget().keptBytes());
      isDormant = true;
      account.setBehind(true);
      publish();
    }
  }

  private void wakeReader() {
    Runnable ready;
    synchronized (this) {
      ready = onReady;
    }
    if (ready != null) {
      ready.run();
    }
  }

  /** The next chunk; if null, the reader is called when there is one. */
  Fetched poll() {
    Fetched next;
    synchronized (this) {
      Chunk chunk = delivering == null ? null : delivering.take();
      if (chunk == null && !isDormant) {
        return null;
      }
      isDormant = false;
      next = chunk == null ? null : new Fetched(delivering, chunk);
    }
    fetchNext();
    return next;
  }

  /** Whether records of this cursor may be emitted now. */
  boolean isDelivering(FeedCursor of) {
    return delivering == of;
  }

  /** Takes back the unread part of the last chunk. */
  synchronized void returnUnread(Fetched rest) {
    if (!isClosed) {
      rest.cursor().giveBack(rest.chunk());
    }
  }

  /** The reader has emitted all of the last chunk. */
  void finished(FeedCursor of) {
    synchronized (this) {
      of.finish();
      isEvictionDue = false;
      publish();
    }
    proceed();
  }

  /** Whether all records below the end offset are emitted. */
  synchronized boolean isAtEnd() {
    return hasStart() && state.cursor().isAtEnd();
  }

  /** The offset of the next record to emit; negative if it is not known yet. */
  synchronized long position() {
    return hasStart() ? state.cursor().position() : -1;
  }

  /** The position of the next record to emit; null if it is not known yet. */
  synchronized Position nextToEmit() {
    return position() < 0
        ? null
        : state.positionAt(position(), state.cursor().fetching().lastEpoch(), "");
  }

  /** The distance to the high watermark of the last response; NaN before the first. */
  synchronized double lag() {
    return highWatermark < 0 || position() < 0
        ? Double.NaN
        : Math.max(0, highWatermark - position());
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  /** The cause if it {@link #end ended} with one; else null. */
  synchronized Throwable failure() {
    return failure;
  }

  private void fetchNext() {
    FeedCursor asking;
    Request request;
    Topic topic;
    Grant grant = Grant.FREE;
    int waitMs;
    synchronized (this) {
      if (!hasStart() || onReady == null || isClosed || isDormant || !state.cursor().mayAsk()) {
        return;
      }
      try {
        route = route == null || hasNewLeader() ? findRoute() : route;
        asking = state.cursor();
        if (route != null) {
          asking.fetching().onLeaderEpoch(route.leaderEpoch(partition.partition()));
          grant = asking.fetching().isValid() && asking.mayAsk() ? allowance.reserve() : grant;
        }
        request = grant == null ? null : asking.ask();
      } catch (RuntimeException e) {
        failed(e);
        return;
      }
      if (request == null) {
        return;
      }
      topic = route;
      // A long poll would keep its reservation from the partitions that wait.
      boolean isInTheWay = grant.reservedBytes() > 0 && readSettings.budget().isContended();
      waitMs = isInTheWay ? 0 : readSettings.requests().waitMs(emptyReads);
    }
    if (topic == null) {
      renewAndRest(asking);
    } else {
      send(asking, topic, request, grant, waitMs);
    }
  }

  private void send(FeedCursor asking, Topic topic, Request request, Grant grant, int waitMs) {
    readSettings
        .requests()
        .send(topic, partition.partition(), request, grant.maxBytes(), waitMs)
        .whenComplete(
            (response, thrown) -> {
              if (thrown == null) {
                onResponse(asking, grant, response);
                return;
              }
              account.settle(grant.reservedBytes(), 0);
              if (Calls.isFatal(thrown)) {
                failed(Calls.cause(thrown));
              } else {
                renewAndRest(asking);
              }
            })
        .exceptionally(this::failedOnError);
  }

  /** An {@code OutOfMemoryError} must fail the source, not stop this feed silently. */
  private FeedRequests.Response failedOnError(Throwable thrown) {
    if (Calls.unwrapped(thrown) instanceof Error error) {
      failed(error);
    }
    return null;
  }

  /** A leader that is isolated from the controller keeps responding without an error. */
  private boolean hasNewLeader() {
    Topic cached = readSettings.queries().topics().cached(partition.topic());
    int index = partition.partition();
    return cached != null
        && cached.leaderEpoch(index) > route.leaderEpoch(index)
        && cached.id().equals(route.id());
  }

  /** The cached metadata, or null if it names no leader that this feed can read from now. */
  private Topic findRoute() {
    Topic topic = readSettings.queries().topics().cached(partition.topic());
    if (topic == null || topic.leader(partition.partition()) < 0) {
      return null;
    }
    state.identify(topic.id());
    if (state.rule().isReplacedBy(topic.id())) {
      if (!topic.id().equals(successor)) {
        return null;
      }
      if (!readSettings.followsName() || !state.cursor().isDrained()) {
        state.onDeleted(state.rule().topicId());
        return null;
      }
      state.onRecreated(topic.id());
      publish();
      LOG.warn("Resetting {} to its start: the topic was deleted and recreated", partition);
    }
    return topic;
  }

  private void onResponse(FeedCursor asking, Grant grant, FeedRequests.Response response) {
    Verdict verdict;
    synchronized (this) {
      if (asking != state.cursor() || isClosed) {
        account.settle(grant.reservedBytes(), 0);
        return;
      }
      if (allowance.settle(grant, response.size())) {
        verdict = response.judge().apply(asking.fetching());
        if (!(verdict instanceof Retry || verdict instanceof Fail)) {
          accept(verdict, response);
        }
      } else {
        verdict = new FetchNext();
        state.responded(verdict);
      }
    }
    if (verdict instanceof Fail fail) {
      failed(fail.cause());
    } else if (verdict instanceof Retry) {
      renewAndRest(asking);
    } else if (verdict instanceof Deliver) {
      wakeReader();
    } else {
      proceed();
    }
  }

  private void accept(Verdict verdict, FeedRequests.Response response) {
    if (verdict instanceof Reset reset) {
      log(reset, state.cursor().fetching().offset());
    }
    state.responded(verdict);
    if (verdict instanceof Deliver) {
      state.cursor().charge(response.size().totalBytes());
    }
    if (response.highWatermark() >= 0) {
      highWatermark = response.highWatermark();
      allowance.onFetched(response.size(), state.cursor().fetching().offset() < highWatermark);
      state.onHighWatermark(highWatermark);
    }
    publish();
    emptyReads = verdict instanceof FetchNext ? emptyReads + 1 : 0;
    workedNanos = System.nanoTime();
  }

  private void log(Reset reset, long offset) {
    String text = "Resetting {} from offset {} to {}: {}";
    switch (reset.cause()) {
      case NO_OFFSET ->
          LOG.info("Resetting {} to offset {}: it has no position yet", partition, offset);
      case OUT_OF_RANGE ->
          LOG.warn(text, partition, reset.fromOffset(), offset, "the offset is out of range");
      case TRUNCATION ->
          LOG.warn(text, partition, reset.fromOffset(), offset, "the log was truncated");
    }
  }

  private void proceed() {
    if (isAtEnd()) {
      wakeReader();
      readSettings.onEnd().run();
    } else {
      fetchNext();
    }
  }

  /** Failures of a closed feed are ignored: another member may read the partition now. */
  void failed(Throwable cause) {
    if (!isClosed()) {
      readSettings.onFailure().accept(cause);
    }
  }

  /** Looks up the leader again, after a pause. */
  private void renewAndRest(FeedCursor asking) {
    readSettings
        .queries()
        .topics()
        .renew(partition.topic())
        .thenCompose(this::confirmRecreation)
        .whenComplete((found, failure) -> rest(asking, failure));
  }

  /** Another id may also be that of an earlier topic, from a broker with outdated metadata. */
  private CompletionStage<Void> confirmRecreation(Topic found) {
    int leader = found.leader(partition.partition());
    if (leader < 0 || !query(FeedState::rule).isReplacedBy(found.id())) {
      return CompletableFuture.completedFuture(null);
    }
    return readSettings
        .queries()
        .topicIds(Set.of(found.name()), leader, CONFIRM_TIMEOUT)
        .thenAccept(ids -> update(any -> successor = ids.get(found.name())));
  }

  private void rest(FeedCursor asking, Throwable failure) {
    if (failure != null && !(Calls.cause(failure) instanceof RetriableException)) {
      failed(Calls.cause(failure));
      return;
    }
    CompletableFuture.delayedExecutor(
            readSettings.backoffMs(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> rested(asking));
  }

  private void rested(FeedCursor asking) {
    boolean isSilent;
    synchronized (this) {
      asking.responded(new FetchNext());
      route = null;
      isSilent = !isClosed && System.nanoTime() - workedNanos > SILENCE_NANOS;
      if (isSilent) {
        workedNanos = System.nanoTime();
      }
    }
    if (isSilent) {
      LOG.warn("Can't read {} for 30 s: its leader is missing or unreachable", partition);
    }
    fetchNext();
  }
}
