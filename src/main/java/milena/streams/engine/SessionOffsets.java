package milena.streams.engine;

import akka.Done;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;

/**
 * Commits offsets through their source's session, by themselves or in transactions. Thread-safe.
 *
 * @param closed completed when the session is over
 * @param timeout time limit of a commit
 */
record SessionOffsets(
    ActorRef<ConsumerSession.Command> session, CompletableFuture<Done> closed, Duration timeout)
    implements OffsetKeeper {

  @Override
  public CompletionStage<Done> commit(Collection<Position> positions) {
    return ask(done -> new ConsumerSession.Commit(positions, done));
  }

  /** Adds offsets to a transaction. */
  CompletableFuture<Done> add(Collection<Position> positions, OpenTransaction to) {
    return ask(done -> new ConsumerSession.AddOffsets(positions, to, done));
  }

  private CompletableFuture<Done> ask(
      Function<CompletableFuture<Done>, ConsumerSession.Command> command) {
    if (closed.isDone()) {
      return CompletableFuture.failedFuture(new IllegalStateException("The source is closed"));
    }
    CompletableFuture<Done> done = new CompletableFuture<>();
    session.tell(command.apply(done));
    return done.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Requests a lease. When the session is over, it is granted, but no offset is current. */
  void lease(SourceLeases.Holder holder) {
    if (!closed.isDone()) {
      session.tell(new ConsumerSession.Lease(holder));
    }
    closed.thenRun(() -> holder.granted(position -> false));
  }

  /**
   * @param hasEnded whether the sink takes no more records
   */
  void giveBack(SourceLeases.Holder holder, boolean hasEnded) {
    if (!closed.isDone()) {
      session.tell(new ConsumerSession.GiveBack(holder, hasEnded));
    }
  }

  /** Whether the session is over. */
  @Override
  public boolean isClosed() {
    return closed.isDone();
  }
}
