package milena.share.deadletter;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import milena.record.BatchBuilder;
import milena.record.CodecUnavailableException;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.share.deadletter.DeadLetterWrite.Form;
import milena.share.delivery.DeadRecords;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecord;

/**
 * Builds one batch of dead-letter records from the first offsets of a {@link DeadLetterWrite}.
 * Until it {@link #isComplete}, the caller tells it what the log has at {@link #nextOffset}.
 */
public final class DeadLetterBatch {
  /**
   * This header marks a copy whose transaction was "aborted", or "undecided" when it was copied.
   */
  public static final String UNCOMMITTED_HEADER = "__milena.dlq.transaction";

  /** Only a batch with a single dead-letter record is larger. */
  private static final int BYTES_MAX = 1 << 20;

  private static final Header[] NO_HEADERS = new Header[0];

  /**
   * How a group's dead-letter records are written.
   *
   * @param source the partition that has the records
   * @param copies whether dead-letter records have the keys, values and headers of their records
   * @param encrypts whether the dead-letter topic is encrypted
   * @param bytesMax the largest batch that the dead-letter topic takes
   */
  public record Format(
      String group, TopicPartition source, boolean copies, boolean encrypts, int bytesMax) {}

  private final DeadLetterWrite parcel;
  private final Format format;
  private final long nowMs;
  private final Deque<DeadRecords> left;
  private final BatchBuilder batch = new BatchBuilder(Compression.NONE);
  private long nextOffset;
  private boolean isFull;
  private int withoutContent;
  private boolean hasWithheldCopies;

  /** The extra headers for copies from the current source batch. */
  private Header[] marks = NO_HEADERS;

  /**
   * @param nowMs the dead-letter records' time, in milliseconds since 1970
   */
  public DeadLetterBatch(DeadLetterWrite parcel, Format format, long nowMs) {
    this.parcel = parcel;
    this.format = format;
    this.nowMs = nowMs;
    this.left = new ArrayDeque<>(parcel.records());
    skipTo(0);
  }

  /** Whether the batch is full, or has all dead-letter records of the write. */
  public boolean isComplete() {
    return isFull || left.isEmpty();
  }

  /** The offset of the next dead-letter record. */
  public long nextOffset() {
    return nextOffset;
  }

  /** The log has no further records before this offset. */
  public void skipTo(long offset) {
    if (isFull) {
      return;
    }
    while (!left.isEmpty() && left.element().last() < offset) {
      left.remove();
    }
    long first = left.isEmpty() ? offset : Math.max(offset, left.element().first());
    nextOffset = Math.max(nextOffset, first);
  }

  /** Adds dead-letter records without content for all offsets before this one. */
  public void addBareUntil(long offset) {
    while (!isComplete() && nextOffset < offset) {
      add(null, null, headers(NO_HEADERS, NO_HEADERS));
      withoutContent += format.copies() && !isFull ? 1 : 0;
    }
  }

  /**
   * Adds the dead-letter records for the records of the log's next batch.
   *
   * @param wasEncrypted whether it is stored so; its content then goes only to an encrypted topic
   */
  public void take(RecordBatch source, boolean wasEncrypted) {
    skipTo(source.hasData() ? source.baseOffset() : source.nextOffset());
    if (isComplete() || nextOffset > source.lastOffset()) {
      return;
    }
    boolean copies =
        format.copies() && parcel.form() != Form.BARE && (format.encrypts() || !wasEncrypted);
    hasWithheldCopies |= format.copies() && wasEncrypted && !format.encrypts();
    boolean hasGaps = source.recordCount() <= source.lastOffsetDelta();
    if ((copies || hasGaps) && source.isCrcValid()) {
      try (RecordCursor records = new RecordCursor().start(source)) {
        addRecords(records, copies);
        skipTo(source.nextOffset());
      } catch (InvalidRecordException | CodecUnavailableException e) {
        // The other dead-letter records of the batch come without content.
      }
    }
    addBareUntil(source.nextOffset());
  }

  /**
   * As {@link #take}, for a batch whose transaction isn't committed. Its copies say so, since the
   * log may have forgotten by the time somebody wants to send them back.
   *
   * @param isAborted false if the transaction may still be open
   */
  public void takeUncommitted(RecordBatch source, boolean wasEncrypted, boolean isAborted) {
    byte[] state = (isAborted ? "aborted" : "undecided").getBytes(StandardCharsets.UTF_8);
    marks = new Header[] {new RecordHeader(UNCOMMITTED_HEADER, state)};
    take(source, wasEncrypted);
    marks = NO_HEADERS;
  }

  private void addRecords(RecordCursor records, boolean copies) {
    while (!isComplete() && records.next()) {
      skipTo(records.offset());
      if (isComplete() || records.offset() < nextOffset) {
        continue;
      }
      Header[] all = copies ? headers(records.headers(), marks) : null;
      if (copies && fitsAlone(records.key(), records.value(), all)) {
        add(records.key(), records.value(), all);
      } else {
        addBareUntil(nextOffset + 1);
      }
    }
  }

  private boolean fitsAlone(ByteBuffer key, ByteBuffer value, Header[] headers) {
    int bytes = DefaultRecord.sizeInBytes(0, 0, key, value, headers);
    return bytes <= format.bytesMax() - RecordBatch.HEADER_SIZE;
  }

  /** Adds the dead-letter record for the next offset, unless it must wait for the next batch. */
  private void add(ByteBuffer key, ByteBuffer value, Header[] headers) {
    int room = Math.min(BYTES_MAX, format.bytesMax()) - batch.plainSizeInBytes();
    isFull =
        letters() > 0
            && (parcel.form() != Form.MANY
                || DefaultRecord.sizeInBytes(letters(), 0, key, value, headers) > room);
    if (!isFull) {
      batch.append(nowMs, key, value, headers);
      skipTo(nextOffset + 1);
    }
  }

  /**
   * The record's own headers come first: it may be a dead-letter record itself, and the last header
   * counts.
   */
  private Header[] headers(Header[] original, Header[] added) {
    DeadRecords dead = left.element();
    String cause =
        dead.isRejected()
            ? "A consumer rejected the record."
            : "The record reached the limit of deliveries.";
    return Stream.concat(
            Stream.concat(Stream.of(original), Stream.of(added)),
            Stream.of(
                header("topic", format.source().topic()),
                header("partition", format.source().partition()),
                header("offset", nextOffset),
                header("group", format.group()),
                header("delivery.count", dead.deliveries()),
                header("message", cause)))
        .toArray(Header[]::new);
  }

  private static Header header(String name, Object value) {
    return new RecordHeader(
        "__dlq.errors." + name, value.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** The number of dead-letter records; 0 if none of the offsets has a record. */
  public int letters() {
    return batch.recordCount();
  }

  /** How many of them lack the copy that the group wants. */
  public int withoutContent() {
    return withoutContent;
  }

  /** Whether copies are missing because the records are encrypted and the topic isn't. */
  public boolean hasWithheldCopies() {
    return hasWithheldCopies;
  }

  /** The bytes of the complete batch. */
  public ByteBuffer build() {
    return batch.producer(parcel.producerId(), parcel.producerEpoch(), parcel.sequence()).build();
  }

  /** The result for the complete batch. */
  public DeadLetterResult receipt(Errors error, String reason) {
    return new DeadLetterResult(error, reason, nextOffset - 1, letters(), parcel.producerId());
  }
}
