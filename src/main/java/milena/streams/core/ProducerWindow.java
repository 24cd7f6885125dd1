package milena.streams.core;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks one producer's closed batches for one partition until they are acknowledged. They have
 * sequence numbers, and a few are in flight at a time.
 *
 * <pre>
 *   FLOWING    --an error--> SETTLING
 *   SETTLING   --all batches in flight are completed--> RESTING: (pause, look up the leader)
 *   RESTING    --rested--> FLOWING: unacknowledged batches are sent again, oldest first
 * </pre>
 *
 * Batches are never reordered: none is sent after one with an unknown result. The leader detects
 * duplicates among its last five batches, so at most four may follow an unacknowledged one, even if
 * a new leader has acknowledged them. The first batch with a producer id goes alone: a leader that
 * doesn't know the producer yet may accept any sequence number, and it adds the partition to a
 * transaction before it appends the batch.
 *
 * @param <B> the owner's type of batch
 */
public final class ProducerWindow<B> {
  /** The number of batches for which a leader detects duplicates. */
  public static final int IN_FLIGHT_MAX = 5;

  private enum State {
    FLOWING,
    SETTLING,
    RESTING
  }

  /**
   * A closed batch.
   *
   * @param bytes the batch, which no longer changes
   */
  public static final class Entry<B> {
    private final B batch;
    private final ByteBuffer bytes;
    private final long index;
    private int attempt;

    Entry(B batch, ByteBuffer bytes, long index) {
      this.index = index;
      this.batch = batch;
      this.bytes = bytes;
    }

    public B batch() {
      return batch;
    }

    public ByteBuffer bytes() {
      return bytes;
    }

    /** Counts the times it was sent. */
    public int attempt() {
      return attempt;
    }
  }

  /** The result of a response. */
  public enum Verdict {
    /** The response belongs to an earlier attempt: nothing to do. */
    STALE,
    /** The batch is acknowledged. */
    ACKNOWLEDGED,
    /** Wait for the other batches in flight. */
    SETTLING,
    /** No batch is in flight: pause, then call {@link #rested}. */
    REST,
    /** Sending the batch again is useless. The window settles and rests as after other errors. */
    FATAL
  }

  private final int inFlightMax;
  private final boolean hasProducerId;
  private boolean isFirstAlone;
  private final Deque<Entry<B>> waiting = new ArrayDeque<>();
  private final Deque<Entry<B>> inFlight = new ArrayDeque<>();
  private long added;
  private long newestAcknowledged = -1;
  private int pending;
  private int attempt = 1;
  private State state = State.FLOWING;

  /**
   * @param hasProducerId whether the batches have sequence numbers
   */
  public ProducerWindow(int inFlightMax, boolean hasProducerId) {
    this.inFlightMax = Math.min(inFlightMax, IN_FLIGHT_MAX);
    this.hasProducerId = hasProducerId;
    sendNextAlone();
  }

  /** Treats the next batch as the first, for a partition that doesn't know the producer. */
  public void sendNextAlone() {
    isFirstAlone = hasProducerId;
  }

  /** Adds a batch at the end. */
  public void add(B batch, ByteBuffer bytes) {
    waiting.add(new Entry<>(batch, bytes, added++));
  }

  /** Returns the next batch to send, now in flight; null if there is none. */
  public Entry<B> next() {
    int max = isFirstAlone ? 1 : inFlightMax;
    if (state != State.FLOWING || inFlight.size() >= max || waiting.isEmpty()) {
      return null;
    }
    if (!inFlight.isEmpty() && waiting.peek().index - inFlight.peek().index >= IN_FLIGHT_MAX) {
      return null;
    }
    Entry<B> entry = waiting.poll();
    entry.attempt = attempt;
    inFlight.add(entry);
    pending++;
    return entry;
  }

  /** Whether a half-full batch should wait for more records. */
  public boolean isBusy() {
    return !inFlight.isEmpty() || !waiting.isEmpty();
  }

  /** The oldest unacknowledged batch; null if there is none. */
  public B oldest() {
    return !inFlight.isEmpty()
        ? inFlight.peek().batch
        : waiting.isEmpty() ? null : waiting.peek().batch;
  }

  /**
   * Handles the response to a batch, or REQUEST_TIMED_OUT if there was none. Acknowledged batches
   * leave the window, unless the response is stale.
   *
   * @param sentAttempt the entry's attempt when it was sent
   */
  public Verdict responded(Entry<B> entry, int sentAttempt, WriteResponse response) {
    if (sentAttempt != attempt) {
      return Verdict.STALE;
    }
    pending--;
    Errors error = response.error();
    if (isAcknowledged(response)) {
      isFirstAlone = false;
      newestAcknowledged = Math.max(newestAcknowledged, entry.index);
      inFlight.remove(entry);
      return state == State.SETTLING && pending == 0 ? settled() : Verdict.ACKNOWLEDGED;
    }
    boolean behindAFailed =
        error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && entry != inFlight.peek();
    state = State.SETTLING;
    Verdict verdict = pending == 0 ? settled() : Verdict.SETTLING;
    return behindAFailed || error.exception() instanceof RetriableException
        ? verdict
        : Verdict.FATAL;
  }

  /** Whether no batch is in flight after an error, so that {@link #rested} must follow. */
  public boolean isResting() {
    return state == State.RESTING;
  }

  /** Whether the leader has acknowledged a batch behind the oldest one in flight. */
  public boolean isOvertaken() {
    return !inFlight.isEmpty() && newestAcknowledged > inFlight.peek().index;
  }

  /** Removes the batches that wait to be sent, so that the owner can replace some of them. */
  public Deque<Entry<B>> takeWaiting() {
    Deque<Entry<B>> all = new ArrayDeque<>(waiting);
    waiting.clear();
    return all;
  }

  /** Whether the leader has the batch. */
  public static boolean isAcknowledged(WriteResponse response) {
    return response.error() == Errors.NONE || response.error() == Errors.DUPLICATE_SEQUENCE_NUMBER;
  }

  private Verdict settled() {
    state = State.RESTING;
    return Verdict.REST;
  }

  /** Resumes after the pause: unacknowledged batches are sent again in their order. */
  public void rested() {
    if (state != State.RESTING) {
      throw new IllegalStateException("The window is not resting but " + state);
    }
    attempt++;
    while (!inFlight.isEmpty()) {
      waiting.addFirst(inFlight.removeLast());
    }
    state = State.FLOWING;
  }
}
