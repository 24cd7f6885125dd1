package milena.log.segment;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;

/**
 * Preserves valid batches that recovery has cut off a log, because damage or a hole precedes them.
 * A power loss leaves such batches, but so does damage to records that were acknowledged, and
 * recovery can't tell the two apart. So they stay in the partition's directory, in segment format,
 * as {@code <first offset>.<last offset>.<leader epoch>.log-stray}.
 *
 * @param leaderEpoch of the last batch
 */
public record StrayBatches(Path file, long firstOffset, long lastOffset, int leaderEpoch) {
  private static final String SUFFIX = ".log-stray";
  private static final Pattern NAME =
      Pattern.compile("0*(\\d{1,18})\\.(\\d{1,18})\\.(-?\\d{1,9})" + Pattern.quote(SUFFIX));

  /** The files in a partition's directory, by their first offsets. */
  public static List<StrayBatches> in(Path directory) throws IOException {
    List<StrayBatches> found = new ArrayList<>();
    for (String name : LogFiles.namesIn(directory).stream().sorted().toList()) {
      Matcher parts = NAME.matcher(name);
      if (name.endsWith(SUFFIX) && parts.matches()) {
        found.add(
            new StrayBatches(
                directory.resolve(name),
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Integer.parseInt(parts.group(3))));
      }
    }
    return found;
  }

  /** Describes the batches of any segment file; empty if it has no valid batch. */
  public static Optional<StrayBatches> read(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      return behind(file, channel, firstValid(channel, 0, 0))
          .map(each -> new StrayBatches(file, each.firstOffset, each.lastOffset, each.leaderEpoch));
    }
  }

  /** Removes a segment from its log. Its file is renamed if it has a valid batch. */
  public static void keep(Segment segment) throws IOException {
    Optional<StrayBatches> stray;
    try (SegmentFile used = segment.file().retain()) {
      stray =
          behind(used.path(), used.channel(), firstValid(used.channel(), 0, segment.baseOffset()));
    }
    if (stray.isPresent()) {
      DurableFiles.moveIfExists(segment.file().path(), stray.get().file());
    }
    segment.erase();
  }

  /** Copies a segment's end from its first valid batch on, before that end is truncated. */
  static void keepEnd(SegmentFile used, int position, long offset) throws IOException {
    int start = firstValid(used.channel(), position, offset);
    Optional<StrayBatches> stray = behind(used.path(), used.channel(), start);
    if (stray.isPresent()) {
      try (FileChannel source = FileChannel.open(used.path())) {
        Files.copy(
            Channels.newInputStream(source.position(start)),
            stray.get().file(),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private static int firstValid(FileChannel channel, int position, long offset) throws IOException {
    return BatchFinder.first(channel, position, sizeOf(channel), offset, Long.MAX_VALUE);
  }

  /** Describes the batches from a valid one on; empty for the position -1. */
  private static Optional<StrayBatches> behind(Path file, FileChannel channel, int start)
      throws IOException {
    long first = -1;
    long last = -1;
    int epoch = -1;
    for (int position = start; position >= 0; ) {
      BatchHeaders headers = new BatchHeaders(channel, position, sizeOf(channel));
      while (headers.next() && headers.header().baseOffset() > last) {
        first = first < 0 ? headers.header().baseOffset() : first;
        last = headers.header().lastOffset();
        epoch = headers.header().partitionLeaderEpoch();
      }
      position = firstValid(channel, headers.position() + 1, last + 1);
    }
    if (first < 0) {
      return Optional.empty();
    }
    String name = LogFiles.name(first, "." + last + "." + epoch + SUFFIX);
    return Optional.of(new StrayBatches(file.resolveSibling(name), first, last, epoch));
  }

  private static int sizeOf(FileChannel channel) throws IOException {
    return (int) Math.min(Integer.MAX_VALUE, channel.size());
  }
}
