package milena.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import milena.log.compaction.CompactionProgress;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LeaderEpochs.Start;

/**
 * Holds what a copy of a compacted log can't learn from the batches. Leaders send it to followers
 * as longs: those of the progress, and then each leader epoch with its first offset.
 *
 * @param epochs of some offsets, including the epochs of which no batch is left
 */
public record CompactedHistory(CompactionProgress progress, LeaderEpochs epochs) {
  /** The batches say everything. */
  public static final CompactedHistory NONE =
      new CompactedHistory(CompactionProgress.NONE, LeaderEpochs.EMPTY);

  private static final int PROGRESS_LONGS = CompactionProgress.NONE.toLongs().length;

  /** For a copy that takes these offsets of the log, or lacks their epochs. */
  public static CompactedHistory of(LogView log, long from, long to) {
    return from < log.compaction().gapsTo()
        ? new CompactedHistory(log.compaction(), log.epochs().truncatedTo(to).startingAt(from))
        : NONE;
  }

  public long[] toLongs() {
    return LongStream.concat(
            LongStream.of(progress.toLongs()),
            epochs.starts().stream().flatMapToLong(at -> LongStream.of(at.epoch(), at.offset())))
        .toArray();
  }

  /** Returns empty if the numbers are invalid. */
  public static Optional<CompactedHistory> parse(long[] fields) {
    if (fields.length == 0) {
      return Optional.of(NONE);
    }
    try {
      List<Start> starts = new ArrayList<>();
      for (int i = PROGRESS_LONGS; i < fields.length; i += 2) {
        starts.add(new Start(Math.toIntExact(fields[i]), fields[i + 1]));
      }
      return Optional.of(
          new CompactedHistory(CompactionProgress.of(fields), LeaderEpochs.ascending(starts)));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException invalid) {
      return Optional.empty();
    }
  }
}
