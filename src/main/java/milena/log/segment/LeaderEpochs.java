package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import milena.common.OffsetAndEpoch;
import milena.log.disk.CheckpointLines;
import milena.log.disk.DurableFiles;

/**
 * Holds the start offset of each leader epoch (KIP-101). Epochs and offsets both ascend.
 *
 * <p>The file is Kafka's {@code leader-epoch-checkpoint}. It has a line with the version 0, one
 * with the number of entries, then a line "epoch offset" for each.
 */
public record LeaderEpochs(List<Start> starts) {
  public static final LeaderEpochs EMPTY = new LeaderEpochs(List.of());

  public record Start(int epoch, long offset) {}

  public LeaderEpochs {
    starts = List.copyOf(starts);
  }

  /** The newest epoch; -1 if there is none. */
  public int latest() {
    return starts.isEmpty() ? -1 : starts.get(starts.size() - 1).epoch();
  }

  /** Adds an epoch and removes entries that contradict it. */
  public LeaderEpochs with(int epoch, long startOffset) {
    if (epoch <= latest() && (epoch == latest() || epochOf(startOffset) == epoch)) {
      return this;
    }
    List<Start> kept = new ArrayList<>(starts);
    kept.removeIf(start -> start.epoch() >= epoch || start.offset() >= startOffset);
    kept.add(new Start(epoch, startOffset));
    return new LeaderEpochs(kept);
  }

  /**
   * Merges the epochs of two copies of one log. A copy that has learned its epochs from compacted
   * batches lacks some, and begins others too late.
   */
  public LeaderEpochs completedBy(LeaderEpochs other) {
    return ascending(
        Stream.concat(starts.stream(), other.starts.stream())
            .sorted(Comparator.comparingInt(Start::epoch).thenComparingLong(Start::offset))
            .toList());
  }

  /** Removes the epochs that begin at {@code endOffset} or later. */
  public LeaderEpochs truncatedTo(long endOffset) {
    int kept = floor(endOffset - 1) + 1;
    return kept == starts.size() ? this : new LeaderEpochs(starts.subList(0, kept));
  }

  /** Removes the epochs that end before {@code startOffset}; the epoch there then begins there. */
  public LeaderEpochs startingAt(long startOffset) {
    int first = floor(startOffset);
    if (first < 0 || first == 0 && starts.get(0).offset() == startOffset) {
      return this;
    }
    List<Start> kept = new ArrayList<>(starts.subList(first, starts.size()));
    kept.set(0, new Start(kept.get(0).epoch(), startOffset));
    return new LeaderEpochs(kept);
  }

  /** The epoch of the record at this offset, -1 when it is older than the history. */
  public int epochOf(long offset) {
    int i = floor(offset);
    return i < 0 ? -1 : starts.get(i).epoch();
  }

  /**
   * The largest known epoch at or below {@code epoch} and where it ends; (-1, -1) when the epoch is
   * newer than the history.
   */
  public OffsetAndEpoch endOf(int epoch, long logEndOffset) {
    if (epoch < 0 || epoch > latest()) {
      return new OffsetAndEpoch(-1, -1);
    }
    if (epoch == latest()) {
      return new OffsetAndEpoch(logEndOffset, epoch);
    }
    int next = 0;
    while (starts.get(next).epoch() <= epoch) {
      next++;
    }
    return new OffsetAndEpoch(
        starts.get(next).offset(), next == 0 ? epoch : starts.get(next - 1).epoch());
  }

  /** A CRC-32C of the epochs of these offsets and their starts, the first cut at {@code from}. */
  public int checksum(long from, long to) {
    CRC32C crc = new CRC32C();
    for (Start start : truncatedTo(to).startingAt(from).starts) {
      crc.update(ByteBuffer.allocate(12).putInt(start.epoch()).putLong(start.offset()).flip());
    }
    return (int) crc.getValue();
  }

  private int floor(long offset) {
    int i = starts.size() - 1;
    while (i >= 0 && starts.get(i).offset() > offset) {
      i--;
    }
    return i;
  }

  /** Reads the checkpoint; null if it is missing or invalid. */
  public static LeaderEpochs read(Path file) throws IOException {
    try {
      return of(CheckpointLines.entries(Files.readAllLines(file)));
    } catch (NoSuchFileException
        | MalformedInputException
        | IllegalArgumentException
        | IndexOutOfBoundsException unusable) {
      return null;
    }
  }

  /** Parses a checkpoint's entries; an invalid one causes a runtime exception. */
  public static LeaderEpochs of(List<String[]> entries) {
    return ascending(
        entries.stream()
            .map(fields -> new Start(Integer.parseInt(fields[0]), Long.parseLong(fields[1])))
            .toList());
  }

  /** Of two starts that contradict each other, the later one in the list stays. */
  public static LeaderEpochs ascending(List<Start> starts) {
    List<Start> kept = new ArrayList<>();
    for (Start next : starts) {
      Start last = kept.isEmpty() ? new Start(-1, Long.MIN_VALUE) : kept.get(kept.size() - 1);
      if (next.epoch() > last.epoch() && next.offset() > last.offset()) {
        kept.add(next);
      } else {
        kept = new ArrayList<>(new LeaderEpochs(kept).with(next.epoch(), next.offset()).starts);
      }
    }
    return new LeaderEpochs(kept);
  }

  /** The entries of a checkpoint. */
  public List<String> lines() {
    List<String> entries = new ArrayList<>();
    for (Start start : starts) {
      entries.add(start.epoch() + " " + start.offset());
    }
    return entries;
  }

  public void write(Path file) throws IOException {
    DurableFiles.replace(file, CheckpointLines.format(lines()), false);
  }
}
