package milena.streams.engine;

import akka.Done;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.streams.CommitTimeoutException;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;

/**
 * Commits offsets through their source's session, by themselves or in transactions. It is
 * thread-safe.
 */
final class SessionOffsets implements OffsetKeeper {
  private final ActorRef<ConsumerSession.Command> session;
  private final CompletableFuture<Done> closed;
  private final PartitionFeeds.Assigned feeds;
  private final Duration timeout;
  private final SessionControl control;

  /** The actions that complete pending requests if the session stops without responding. */
  private final Set<Runnable> pending = ConcurrentHashMap.newKeySet();

  /** The sinks that hold a lease or wait for one. */
  private final Set<SourceLeases.Holder> holders = ConcurrentHashMap.newKeySet();

  SessionOffsets(ActorRef<ConsumerSession.Command> session, ConsumerSession.Parts parts) {
    this.session = session;
    this.closed = parts.closed();
    this.feeds = parts.assigned();
    this.control = parts.control();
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
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    failure instanceof TimeoutException
                        ? new CommitTimeoutException(
                            "The commit did not finish within " + timeout.toMillis() + " ms")
                        : failure));
  }

  private boolean needsNoCommit(Position position) {
    return !isCurrent(position)
        || feeds.get(position.partition()).query(state -> state.isCommitted(position));
  }

  /** Adds offsets to a transaction. */
  CompletableFuture<Done> add(Collection<Position> positions, OpenTransaction to) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    return ask(new ConsumerSession.AddOffsets(positions, to, done), done, () -> fail(done));
  }

  private void fail(CompletableFuture<Done> done) {
    done.completeExceptionally(control.closedError());
  }

  private CompletableFuture<Done> ask(
      ConsumerSession.Command command, CompletableFuture<Done> done, Runnable ifClosed) {
    pending.add(ifClosed);
    done.whenComplete((result, failure) -> pending.remove(ifClosed));
    if (closed.isDone()) {
      ifClosed.run();
    } else {
      session.tell(command);
    }
    return done.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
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
    tell(new ConsumerSession.Lease(holder));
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
    tell(new ConsumerSession.GiveBack(holder, hasEnded));
  }

  /** A sink has got its first offset of this source; see {@link FeedHandovers}. */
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
    tell(new ConsumerSession.Producing(until));
  }

  private void tell(ConsumerSession.Command command) {
    if (!closed.isDone()) {
      session.tell(command);
    }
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
