package milena.share.deadletter;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import milena.common.Backoff;
import milena.record.RecordBatch;
import milena.share.deadletter.DeadLetterWrite.Form;
import milena.share.delivery.DeadRecords;
import milena.share.delivery.SharePartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the dead-letter records of one {@link SharePartition}, one {@link DeadLetterWrite} at a
 * time, and archives their records.
 *
 * <p>After a retriable error, the same offsets are sent again under the same sequence numbers, so
 * that the topic drops a batch that it already has. Those numbers never stand for other dead-letter
 * records: when a batch is abandoned, the producer's epoch rises.
 */
public final class DeadLetterOutbox {
  /**
   * Dead-letter records are given up after this time of errors, and only if they crowd the
   * partition.
   */
  static final long TIMEOUT_MS = 5 * 60_000;

  /** Errors that last this long are reported once. */
  static final long LATE_MS = 10_000;

  private static final Backoff BACKOFF_MS = new Backoff(50, 2_000);

  /** Sequence numbers restart long before they overflow. */
  private static final int SEQUENCE_MAX = 1 << 30;

  private static final Set<Errors> OF_SEQUENCES =
      EnumSet.of(
          Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
          Errors.UNKNOWN_PRODUCER_ID,
          Errors.INVALID_PRODUCER_EPOCH);

  private static final Set<Errors> OF_CONTENT =
      EnumSet.of(Errors.MESSAGE_TOO_LARGE, Errors.RECORD_LIST_TOO_LARGE, Errors.INVALID_RECORD);

  /**
   * The consequences of a write's result.
   *
   * @param lost the records that were archived without a dead-letter record
   * @param pauseMs how long to wait before the next write
   * @param isLate whether to warn now that the writes are delayed
   */
  public record Outcome(List<DeadRecords> lost, long pauseMs, boolean isLate) {
    private static final Outcome GO_ON = new Outcome(List.of(), 0, false);
  }

  private final SharePartition partition;

  /** The records to send before the partition is asked for more. */
  private List<DeadRecords> pending = List.of();

  private Form form = Form.MANY;
  private boolean isSending;
  private long producerId = RecordBatch.NO_PRODUCER_ID;
  private short producerEpoch;
  private int sequence;

  /** The last backoff; 0 unless the last attempt failed with a retriable error. */
  private long pauseMs;

  private long failingSinceMs;
  private boolean wasLate;

  public DeadLetterOutbox(SharePartition partition) {
    this.partition = partition;
  }

  /** Returns the next write; null if there is none, or while a write is in flight. */
  public DeadLetterWrite next() {
    if (isSending) {
      return null;
    }
    if (pending.isEmpty()) {
      pending = partition.deadLettersDue();
      form = Form.MANY;
    }
    isSending = !pending.isEmpty();
    return isSending
        ? new DeadLetterWrite(pending, form, producerId, producerEpoch, sequence)
        : null;
  }

  /**
   * Takes the result of the last write.
   *
   * @param mayDrop false to retry every error indefinitely
   * @param nowMs of a monotonic clock
   */
  public Outcome responded(DeadLetterResult receipt, boolean mayDrop, long nowMs) {
    isSending = false;
    producerId = receipt.producerId();
    Errors error = receipt.error();
    List<DeadRecords> tried = pendingWithin(0, receipt.lastOffset());
    boolean hasSmallerForm = OF_CONTENT.contains(error) && form != Form.BARE;
    if (isRetriable(error) || error != Errors.NONE && !mayDrop && !hasSmallerForm) {
      pending = tried;
      return tryAgain(error, mayDrop, nowMs);
    }
    pauseMs = hasSmallerForm ? pauseMs : 0;
    sequence += receipt.letters();
    if (error != Errors.NONE || receipt.letters() == 0 || sequence > SEQUENCE_MAX) {
      newEpoch();
    }
    if (hasSmallerForm) {
      pending = form == Form.MANY ? tried : pending;
      form = form == Form.MANY ? Form.ONE : Form.BARE;
      return Outcome.GO_ON;
    }
    tried.forEach(partition::archive);
    pending = pendingWithin(receipt.lastOffset() + 1, Long.MAX_VALUE);
    form = form == Form.BARE ? Form.ONE : form;
    return error == Errors.NONE ? Outcome.GO_ON : new Outcome(tried, 0, false);
  }

  private static boolean isRetriable(Errors error) {
    return error.exception() instanceof RetriableException
        || error == Errors.UNKNOWN_SERVER_ERROR
        || OF_SEQUENCES.contains(error);
  }

  private Outcome tryAgain(Errors error, boolean mayDrop, long nowMs) {
    if (pauseMs == 0) {
      failingSinceMs = nowMs;
      wasLate = false;
    }
    pauseMs = BACKOFF_MS.next(pauseMs);
    if (mayDrop && nowMs - failingSinceMs >= TIMEOUT_MS && partition.isCrowdedByDeadLetters()) {
      List<DeadRecords> lost = partition.deadLettersDue();
      lost.forEach(partition::archive);
      pending = List.of();
      newEpoch();
      return new Outcome(lost, pauseMs, false);
    }
    if (OF_CONTENT.contains(error)) {
      form = Form.ONE; // the operator may make room for the copy
    }
    if (OF_SEQUENCES.contains(error)) {
      newEpoch();
    }
    boolean isLate = !wasLate && nowMs - failingSinceMs >= LATE_MS;
    wasLate |= isLate;
    return new Outcome(List.of(), pauseMs, isLate);
  }

  private List<DeadRecords> pendingWithin(long first, long last) {
    return pending.stream()
        .filter(each -> each.last() >= first && each.first() <= last)
        .map(each -> each.within(first, last))
        .toList();
  }

  private void newEpoch() {
    sequence = 0;
    if (++producerEpoch == Short.MAX_VALUE) {
      producerId = RecordBatch.NO_PRODUCER_ID;
      producerEpoch = 0;
    }
  }
}
