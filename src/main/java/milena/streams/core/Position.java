package milena.streams.core;

import org.apache.kafka.common.TopicPartition;

/**
 * Holds an offset to commit. {@link CommitRule} decides whether it is still valid.
 *
 * @param reading number of the partition's assignment to the source
 * @param run how often the source had moved back in this assignment
 * @param offset of the next record
 * @param leaderEpoch of the last record read, -1 if unknown
 */
public record Position(
    TopicPartition partition,
    long reading,
    int run,
    long offset,
    int leaderEpoch,
    String metadata) {
  /** A position in the first run. */
  public Position(
      TopicPartition partition, long reading, long offset, int leaderEpoch, String metadata) {
    this(partition, reading, 0, offset, leaderEpoch, metadata);
  }

  /** Returns the position in a partition that was emitted later; of equal ones, the second. */
  public static Position later(Position one, Position other) {
    return one.isAfter(other) ? one : other;
  }

  public boolean isAfter(Position other) {
    if (reading != other.reading) {
      return reading > other.reading;
    }
    return run != other.run ? run > other.run : offset > other.offset;
  }
}
