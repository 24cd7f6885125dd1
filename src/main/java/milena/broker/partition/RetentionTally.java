package milena.broker.partition;

import java.util.Optional;

/**
 * Counts the segments that retention deletes. One log line covers a whole round, since a node with
 * thousands of partitions deletes segments all the time. This class is thread-safe.
 */
final class RetentionTally {
  private int partitions;
  private int segments;

  synchronized void deleted(int count) {
    partitions++;
    segments += count;
  }

  /** The log line since the last call; empty when nothing was deleted. */
  synchronized Optional<String> take() {
    String line =
        partitions == 0
            ? null
            : "Retention deleted " + segments + " segments of " + partitions + " partitions.";
    partitions = 0;
    segments = 0;
    return Optional.ofNullable(line);
  }
}
