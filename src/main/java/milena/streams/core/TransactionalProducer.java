package milena.streams.core;

import java.util.List;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Implements the protocol of a transactional producer, one transaction after the other (KIP-890).
 *
 * <pre>
 *   INITIALIZING --id and epoch--> READY --begin--> OPEN --commit--> FLUSHING
 *   FLUSHING --all records acknowledged--> ADDING_OFFSETS --accepted--> COMMITTING
 *   COMMITTING --committed, with the next epoch--> READY
 *   OPEN, FLUSHING, ADDING_OFFSETS --fail--> ABORTING --aborted--> FAILED
 *   (any other) --fail--> FAILED, after a commit in progress
 * </pre>
 *
 * Every call returns the next steps; the last one leads to the next call. Brokers add partitions to
 * the transaction by themselves, and every transaction has an epoch of its own. So a record that is
 * still in flight after an abort is rejected.
 */
public final class TransactionalProducer {
  public static final short INIT_VERSION = 5;
  public static final short END_VERSION = 5;

  /**
   * The producer's name and timeouts.
   *
   * @param transactionTimeoutMs after which the coordinator aborts an open transaction
   * @param backoffMs pause before a request is repeated
   * @param maxBlockMs how long a request is repeated
   */
  public record Identity(
      String transactionalId, int transactionTimeoutMs, long backoffMs, long maxBlockMs) {}

  /** A step for the caller to carry out. */
  public sealed interface Step {}

  /** Send a request to the coordinator, then call {@link #responded} or {@link #pending}. */
  public record Ask(ApiMessage request, short version) implements Step {}

  /** Wait, then call {@link #waited}. */
  public record Wait(long millis) implements Step {}

  /** Look up the coordinator again before the next request. */
  public record ForgetCoordinator() implements Step {}

  /** Call {@link #flushed} when all records are acknowledged. */
  public record Flush() implements Step {}

  /** Add the sources' offsets to the transaction, then call {@link #offsetsAdded}. */
  public record AddOffsets() implements Step {}

  /** The last transaction, if any, is committed. The next one has this id and epoch. */
  public record Ready(ProducerIdAndEpoch producer) implements Step {}

  /** The producer can't go on. An open transaction is aborted, or will be by its coordinator. */
  public record Failed(Throwable cause) implements Step {}

  private enum State {
    INITIALIZING,
    READY,
    OPEN,
    FLUSHING,
    ADDING_OFFSETS,
    COMMITTING,
    ABORTING,
    FAILED
  }

  private final Identity self;
  private State state = State.INITIALIZING;
  private ProducerIdAndEpoch producer = ProducerIdAndEpoch.NONE;
  private long deadlineMs;
  private Throwable failure;

  public TransactionalProducer(Identity self) {
    this.self = self;
  }

  /** Whether the present transaction, or a new one, takes records. */
  public boolean takesRecords() {
    return state == State.READY || state == State.OPEN;
  }

  public boolean isOpen() {
    return state == State.OPEN;
  }

  public ProducerIdAndEpoch producer() {
    return producer;
  }

  /** Requests an id and epoch, which fences earlier producers with this transactional id. */
  public List<Step> start(long nowMs) {
    return ask(nowMs);
  }

  /** Begins a transaction, before its first record or offset. */
  public void begin() {
    if (state != State.READY) {
      throw new IllegalStateException("No transaction can begin while the producer is " + state);
    }
    state = State.OPEN;
  }

  /** Commits the open transaction; does nothing if there is none. */
  public List<Step> commit() {
    if (state != State.OPEN) {
      return List.of();
    }
    state = State.FLUSHING;
    return List.of(new Flush());
  }

  /** All records are acknowledged. */
  public List<Step> flushed() {
    if (state != State.FLUSHING) {
      return List.of();
    }
    state = State.ADDING_OFFSETS;
    return List.of(new AddOffsets());
  }

  /** The groups' coordinators have accepted the offsets. */
  public List<Step> offsetsAdded(long nowMs) {
    if (state != State.ADDING_OFFSETS) {
      return List.of();
    }
    state = State.COMMITTING;
    return ask(nowMs);
  }

  /** Aborts an open transaction and ends the producer. */
  public List<Step> fail(Throwable cause, long nowMs) {
    switch (state) {
      case INITIALIZING, READY:
        return failed(cause);
      case OPEN, FLUSHING, ADDING_OFFSETS:
        if (cause instanceof ProducerFencedException
            || cause instanceof InvalidPidMappingException) {
          return failed(cause);
        }
        failure = cause;
        state = State.ABORTING;
        return ask(nowMs);
      case COMMITTING:
        failure = cause;
        return List.of();
      default:
        return List.of();
    }
  }

  private List<Step> failed(Throwable cause) {
    state = State.FAILED;
    return List.of(new Failed(cause));
  }

  private List<Step> ask(long nowMs) {
    deadlineMs = nowMs + self.maxBlockMs();
    return waited();
  }

  /** Continues after {@link Wait}. */
  public List<Step> waited() {
    return switch (state) {
      case INITIALIZING ->
          List.of(
              new Ask(
                  new InitProducerIdRequestData()
                      .setTransactionalId(self.transactionalId())
                      .setTransactionTimeoutMs(self.transactionTimeoutMs()),
                  INIT_VERSION));
      case COMMITTING, ABORTING ->
          List.of(
              new Ask(
                  new EndTxnRequestData()
                      .setTransactionalId(self.transactionalId())
                      .setProducerId(producer.producerId())
                      .setProducerEpoch(producer.producerEpoch())
                      .setCommitted(state == State.COMMITTING),
                  END_VERSION));
      default -> List.of();
    };
  }

  /** Handles the coordinator's response. */
  public List<Step> responded(ApiMessage response, long nowMs) {
    if (state == State.INITIALIZING && response instanceof InitProducerIdResponseData init) {
      return responded(
          Errors.forCode(init.errorCode()), init.producerId(), init.producerEpoch(), nowMs);
    } else if ((state == State.COMMITTING || state == State.ABORTING)
        && response instanceof EndTxnResponseData end) {
      return responded(
          Errors.forCode(end.errorCode()), end.producerId(), end.producerEpoch(), nowMs);
    }
    return List.of();
  }

  private List<Step> responded(Errors error, long producerId, short producerEpoch, long nowMs) {
    if (error == Errors.NONE) {
      if (failure != null) {
        return failed(failure);
      }
      producer = new ProducerIdAndEpoch(producerId, producerEpoch);
      state = State.READY;
      return List.of(new Ready(producer));
    }
    boolean hasMoved = error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_NOT_AVAILABLE;
    return rejected(error.exception(), hasMoved, nowMs);
  }

  /** Handles a failed request or a missing coordinator. */
  public List<Step> pending(RuntimeException cause, long nowMs) {
    return rejected(cause, true, nowMs);
  }

  private List<Step> rejected(RuntimeException cause, boolean hasMoved, long nowMs) {
    if (state == State.FAILED) {
      return List.of();
    }
    boolean mayRetry = cause instanceof RetriableException || !(cause instanceof KafkaException);
    if (mayRetry && nowMs < deadlineMs) {
      Wait pause = new Wait(self.backoffMs());
      return hasMoved ? List.of(new ForgetCoordinator(), pause) : List.of(pause);
    }
    return failed(explained(cause, mayRetry));
  }

  private Throwable explained(RuntimeException cause, boolean hasTimedOut) {
    boolean isFenced =
        cause instanceof ProducerFencedException || cause instanceof InvalidProducerEpochException;
    if (isFenced) {
      return new ProducerFencedException(
          "Another producer has begun to use the transactional id " + self.transactionalId());
    }
    if (state == State.ABORTING) {
      return failure;
    }
    if (hasTimedOut) {
      return new TimeoutException(
          "The coordinator of the transactional id "
              + self.transactionalId()
              + " could not be reached within max.block.ms",
          cause);
    }
    return cause instanceof InvalidTxnStateException
        ? new InvalidTxnStateException(
            "The coordinator has aborted a transaction of "
                + self.transactionalId()
                + ", which took longer than transaction.timeout.ms")
        : cause;
  }
}
