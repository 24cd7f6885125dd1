package milena.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import milena.chaos.Finding.Kind;
import org.apache.kafka.common.TopicPartition;

/** The logs of stopped nodes, compared batch by batch, byte by byte. */
final class ReplicaFiles {
  private static final int SIZE_AT = 8;
  private static final int HEAD = 12;
  private static final int LAST_OFFSET_DELTA_AT = 23;

  private ReplicaFiles() {}

  /**
   * The offsets that every replica must have on disk.
   *
   * @param from MAX_VALUE for a tiered topic, whose replicas drop old segments independently
   * @param to exclusive
   */
  record Required(long from, long to) {}

  /**
   * Checks that each replica has the required offsets without a hole, and that replicas have the
   * same bytes wherever both have a batch.
   *
   * @param directories the log directory of each node that has a replica
   * @return how many batches were compared
   */
  static long compare(
      TopicPartition partition,
      Required required,
      Map<Integer, Path> directories,
      History history) {
    Map<Long, ByteBuffer> seen = new HashMap<>();
    long compared = 0;
    for (Map.Entry<Integer, Path> each : directories.entrySet()) {
      Path directory = each.getValue().resolve(partition.toString());
      Consumer<String> differs =
          what ->
              history.found(
                  Kind.REPLICAS_DIFFER,
                  "%s on node %d of %s %s"
                      .formatted(partition, each.getKey(), directories.keySet(), what));
      List<Path> segments = segments(directory);
      if (segments.isEmpty()) {
        differs.accept("has no segment");
        continue;
      }
      long start = baseOffset(segments.get(0));
      long next = start;
      for (ByteBuffer batch : batches(segments, differs)) {
        long base = batch.getLong(0);
        ByteBuffer other = seen.putIfAbsent(base, batch);
        if (base > next || other != null && !other.equals(batch)) {
          differs.accept(base > next ? "lacks offset " + next : "has other bytes at " + base);
          next = Long.MAX_VALUE;
          break;
        }
        compared += other == null ? 0 : 1;
        next = base + batch.getInt(LAST_OFFSET_DELTA_AT) + 1;
      }
      if (start > required.from() || next < required.to()) {
        differs.accept("has offsets %d to %d, but needs %s".formatted(start, next, required));
      }
    }
    return compared;
  }

  private static long baseOffset(Path segment) {
    return Long.parseLong(segment.getFileName().toString().substring(0, 20));
  }

  private static List<Path> segments(Path directory) {
    return Stream.ofNullable(directory.toFile().list())
        .flatMap(Stream::of)
        .filter(name -> name.matches("\\d{20}\\.log"))
        .sorted()
        .map(directory::resolve)
        .toList();
  }

  private static List<ByteBuffer> batches(List<Path> segments, Consumer<String> differs) {
    List<ByteBuffer> batches = new ArrayList<>();
    try {
      for (Path file : segments) {
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(file));
        while (all.remaining() >= HEAD) {
          int length = HEAD + all.getInt(all.position() + SIZE_AT);
          if (length > all.remaining()) {
            differs.accept("has a partial batch at the end of " + file.getFileName());
            break;
          }
          batches.add(all.slice(all.position(), length));
          all.position(all.position() + length);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return batches;
  }
}
