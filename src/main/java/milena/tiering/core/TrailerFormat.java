package milena.tiering.core;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import milena.log.segment.LeaderEpochs;
import milena.record.AbortedTransaction;
import milena.tiering.core.SegmentTrailer.Mark;

/**
 * Encodes and decodes the trailer that follows a segment's batches in its object. Each list begins
 * with its length (4).
 *
 * <pre>
 *   { leader epoch (4) | its first offset (8) } ...
 *   { producer id (8) | first offset (8) | offset of the marker (8) } ...
 *   { offset (8) | position (4) | largest timestamp (8) } ...
 *   length of the lists (4) | version 1 (2) | CRC-32C of all before it (4)
 * </pre>
 */
public final class TrailerFormat {
  private static final short VERSION = 1;
  private static final int END_BYTES = 10;

  private TrailerFormat() {}

  /** The bytes of a trailer that has all aborted transactions of its segment. */
  public static byte[] encode(SegmentTrailer trailer) {
    List<LeaderEpochs.Start> epochs = trailer.epochs().starts();
    int length =
        3 * 4 + epochs.size() * 12 + trailer.aborted().size() * 24 + trailer.marks().size() * 20;
    ByteBuffer bytes = ByteBuffer.allocate(length + END_BYTES);
    bytes.putInt(epochs.size());
    epochs.forEach(each -> bytes.putInt(each.epoch()).putLong(each.offset()));
    bytes.putInt(trailer.aborted().size());
    for (AbortedTransaction each : trailer.aborted()) {
      bytes.putLong(each.producerId()).putLong(each.firstOffset()).putLong(each.lastOffset());
    }
    bytes.putInt(trailer.marks().size());
    for (Mark each : trailer.marks()) {
      bytes.putLong(each.offset()).putInt(each.position()).putLong(each.newestMs());
    }
    return bytes.putInt(length).putShort(VERSION).putInt(checksum(bytes.array())).array();
  }

  /**
   * Reads a trailer.
   *
   * @throws IllegalArgumentException if it is damaged or of a later version, in words that follow
   *     "the trailer"
   */
  public static SegmentTrailer decode(byte[] trailer) {
    ByteBuffer bytes = ByteBuffer.wrap(trailer);
    int length = trailer.length - END_BYTES;
    if (length < 0
        || bytes.getInt(length) != length
        || bytes.getInt(length + 6) != checksum(trailer)) {
      throw new IllegalArgumentException("is damaged");
    }
    if (bytes.getShort(length + 4) != VERSION) {
      throw new IllegalArgumentException("was written by a later release");
    }
    bytes.limit(length);
    try {
      return new SegmentTrailer(
          new LeaderEpochs(
              list(bytes, () -> new LeaderEpochs.Start(bytes.getInt(), bytes.getLong()))),
          list(
              bytes,
              () -> new AbortedTransaction(bytes.getLong(), bytes.getLong(), bytes.getLong())),
          Long.MAX_VALUE,
          list(bytes, () -> new Mark(bytes.getLong(), bytes.getInt(), bytes.getLong())));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("is damaged", e);
    }
  }

  private static <T> List<T> list(ByteBuffer bytes, Supplier<T> next) {
    List<T> list = new ArrayList<>();
    for (int left = bytes.getInt(); left > 0; left--) {
      list.add(next.get());
    }
    return list;
  }

  private static int checksum(byte[] trailer) {
    CRC32C crc = new CRC32C();
    crc.update(trailer, 0, trailer.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
