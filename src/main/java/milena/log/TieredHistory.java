package milena.log;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerState;
import milena.log.segment.LeaderEpochs;

/**
 * Holds the leader epochs and producer states of the records that only remote storage has. It has
 * no record, so a replica needs no key for it. Leaders send it to followers as these bytes:
 *
 * <pre>
 *   version 0 (1) | log start (8) | local start (8) | number of epochs (4)
 *   { epoch (4) | its first offset (8) } ... | a producer snapshot, as in its file
 * </pre>
 *
 * @param localStart where the log's own records begin; a batch begins there
 * @param epochs the leader epochs below the local start
 * @param producers their states at the local start
 */
public record TieredHistory(
    long logStart, long localStart, LeaderEpochs epochs, List<ProducerState> producers) {

  /**
   * The serialized form holds this many producers, in at most 15 MB: those with an open
   * transaction, then the most recent ones. The others are forgotten as if they had expired.
   */
  public static final int PRODUCERS_MAX = 100_000;

  private static final byte VERSION = 0;
  private static final int HEADER_BYTES = 21;
  private static final int EPOCH_BYTES = 12;

  public TieredHistory {
    if (logStart < 0 || localStart < logStart) {
      throw new IllegalArgumentException(
          "Invalid remote offset range from " + logStart + " to " + localStart);
    }
    epochs = epochs.truncatedTo(localStart);
    producers = List.copyOf(producers);
  }

  public byte[] toBytes() {
    ByteBuffer snapshot = ProducerSnapshots.format(keptProducers());
    int count = epochs.starts().size();
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + count * EPOCH_BYTES + snapshot.remaining());
    bytes.put(VERSION).putLong(logStart).putLong(localStart).putInt(count);
    epochs.starts().forEach(start -> bytes.putInt(start.epoch()).putLong(start.offset()));
    return bytes.put(snapshot).array();
  }

  private List<ProducerState> keptProducers() {
    Comparator<ProducerState> byNeed =
        Comparator.comparingLong(
            each -> each.txnStartOffset() >= 0 ? Long.MAX_VALUE : each.seenMs());
    return producers.size() <= PRODUCERS_MAX
        ? producers
        : producers.stream().sorted(byNeed.reversed()).limit(PRODUCERS_MAX).toList();
  }

  /** Returns empty if the bytes are invalid, or of a later version. */
  public static Optional<TieredHistory> parse(byte[] from) {
    ByteBuffer bytes = ByteBuffer.wrap(from);
    try {
      if (bytes.get() != VERSION) {
        return Optional.empty();
      }
      long logStart = bytes.getLong();
      long localStart = bytes.getLong();
      LeaderEpochs epochs = parseEpochs(bytes);
      return Optional.ofNullable(ProducerSnapshots.parse(bytes.slice()))
          .map(producers -> new TieredHistory(logStart, localStart, epochs, producers));
    } catch (BufferUnderflowException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private static LeaderEpochs parseEpochs(ByteBuffer bytes) {
    List<LeaderEpochs.Start> starts = new ArrayList<>();
    LeaderEpochs.Start last = new LeaderEpochs.Start(-1, -1);
    for (int left = bytes.getInt(); left > 0; left--) {
      LeaderEpochs.Start next = new LeaderEpochs.Start(bytes.getInt(), bytes.getLong());
      if (next.epoch() <= last.epoch() || next.offset() <= last.offset()) {
        throw new IllegalArgumentException("The epochs don't ascend");
      }
      starts.add(next);
      last = next;
    }
    return new LeaderEpochs(starts);
  }
}
