package milena.broker.coordinator;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** The messages of one group, transactional id or share partition. */
sealed interface CoordinatorMessage {
  /**
   * A request of a client or of this node. For a group it is a {@code GroupRequest}, such as a
   * join, sync, heartbeat, leave or offset commit.
   */
  record Request<Q, R>(Q request, CompletableFuture<R> reply) implements CoordinatorMessage {}

  /** The records of a decision are replicated. */
  record WriteCommitted(PendingDecision<?> write, long firstOffset) implements CoordinatorMessage {}

  /** None of a decision's records is stored. */
  record WriteRejected(PendingDecision<?> write, Errors error) implements CoordinatorMessage {}

  /**
   * The marker of a transaction with records of this coordinator is committed.
   *
   * @param applied completed when reads show the outcome
   */
  record TransactionEnded(
      long producerId, boolean committed, long offset, CompletableFuture<Void> applied)
      implements CoordinatorMessage {}

  /** A session, a rebalance or a write may have timed out, or offsets may have expired. */
  enum Timeout implements CoordinatorMessage {
    INSTANCE
  }
}
