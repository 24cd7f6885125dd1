package milena.streams.engine;

import akka.Done;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.client.Calls;
import milena.streams.CommitTimeoutException;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;

/**
 * Commits offsets through their source's session, by themselves or in transactions. It is
 * thread-safe.
 */
final class SessionOffsets implements OffsetKeeper {
  private final SessionInbox session;
  private final CompletableFuture<Done> closed;
  private final PartitionFeeds.Assigned feeds;
  private final Duration timeout;
  private final String groupId;
  private final SessionControl control;

  /** The actions that complete pending requests if the session stops without responding. */
  private final Set<Runnable> pending = ConcurrentHashMap.newKeySet();

  /** The sinks that hold a lease or wait for one. */
  private final Set<SourceLeases.Holder> holders = ConcurrentHashMap.newKeySet();

  SessionOffsets(SessionInbox session, ConsumerSession.Parts parts) {
    this.session = session;
    this.closed = parts.closed();
    this.feeds = parts.assigned();
    this.control = parts.control();
    this.groupId = parts.settings().groupId().orElse("");
    this.timeout = parts.settings().commitTimeout();
    closed.thenRun(() -> pending.forEach(Runnable::run));
    closed.thenRun(() -> holders.forEach(this::grantIfClosed));
  }

  @Override
  public CompletionStage<Done> commit(Collection<Position> positions) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    Runnable ifClosed =
        () -> {
          // A source closes once its last offsets are committed; earlier ones may arrive later.
          if (positions.stream().allMatch(this::needsNoCommit)) {
            done.complete(Done.getInstance());
          } else {
            fail(done);
          }
        };
    return ask(new ConsumerSession.Commit(positions, done), done, ifClosed)
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    failure instanceof TimeoutException
                        ? new CommitTimeoutException(
                            "The commit for the group %s did not finish within %d ms (commit-timeout)"
                                .formatted(groupId, timeout.toMillis()))
                        : failure));
  }

  private boolean needsNoCommit(Position position) {
    return !isCurrent(position)
        || feeds.get(position.partition()).query(state -> state.isCommitted(position));
  }

  /** Adds offsets to a transaction, within {@code commit-timeout} and the sink's own limit. */
  CompletableFuture<Done> add(Collection<Position> positions, OpenTransaction to, long maxBlockMs) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    ask(new ConsumerSession.AddOffsets(positions, to, done), done, () -> fail(done));
    String setting = maxBlockMs < timeout.toMillis() ? "max.block.ms" : "commit-timeout";
    return Calls.within(
        Math.min(maxBlockMs, timeout.toMillis()),
        done,
        "Adding the offsets of the group %s to a transaction of %s (%s)"
            .formatted(groupId, to.transactionalId(), setting));
  }

  private void fail(CompletableFuture<Done> done) {
    done.completeExceptionally(control.closedError());
  }

  private CompletableFuture<Done> ask(
      ReadingSession.Command command, CompletableFuture<Done> done, Runnable ifClosed) {
    pending.add(ifClosed);
    done.whenComplete((result, failure) -> pending.remove(ifClosed));
    if (closed.isDone()) {
      ifClosed.run();
    } else {
      session.tell(command);
    }
    return done;
  }

  @Override
  public boolean isCurrent(Position position) {
    return feeds.isCurrent(position);
  }

  /**
   * Requests a lease, which is also granted when the session is over. The records of a failed
   * source are then skipped, since its successor reads them again. Any others fail their commit.
   */
  void lease(SourceLeases.Holder holder) {
    holders.add(holder);
    session.tell(new ConsumerSession.Lease(holder));
    grantIfClosed(holder);
  }

  private void grantIfClosed(SourceLeases.Holder holder) {
    if (isClosed() && holders.remove(holder)) {
      holder.granted(position -> !control.hasFailed() && isCurrent(position));
    }
  }

  /**
   * @param hasEnded whether the sink takes no more records
   */
  void giveBack(SourceLeases.Holder holder, boolean hasEnded) {
    holders.remove(holder);
    session.tell(new ConsumerSession.GiveBack(holder, hasEnded));
  }

  /** A sink has got its first offset of this source; see {@link FeedHandover}. */
  void onFirstOffset(Position position, CompletableFuture<?> sinkEnded) {
    feedOf(position).ifPresent(feed -> feed.onFirstOffsetOf(sinkEnded));
  }

  void onCommittedInTransaction(Position position) {
    feedOf(position)
        .ifPresent(feed -> feed.update(state -> state.onCommittedInTransaction(position)));
  }

  private Optional<PartitionFeed> feedOf(Position position) {
    return Optional.ofNullable(feeds.get(position.partition()))
        .filter(feed -> feed.reading() == position.reading());
  }

  /** Keeps an ended source open for the offsets that a producer has, until the stage completes. */
  void awaitProducer(CompletionStage<?> until) {
    session.tell(new ConsumerSession.Producing(until));
  }

  /** Whether the session is over. */
  @Override
  public boolean isClosed() {
    return closed.isDone();
  }

  @Override
  public boolean isStopRequested() {
    return control.isStopRequested();
  }
}
