package milena.streams.core;

import org.apache.kafka.common.TopicPartition;

/**
 * Holds a consumer's position in a partition.
 *
 * @param reading number of the partition's assignment: after the partition was assigned to another
 *     member, older positions must not be committed any more
 * @param offset of the next record
 * @param leaderEpoch of the last record read, -1 if unknown
 */
public record Position(
    TopicPartition partition, long reading, long offset, int leaderEpoch, String metadata) {

  /** Returns the later of two positions in a partition. */
  public static Position later(Position one, Position other) {
    boolean first =
        one.reading() > other.reading()
            || one.reading() == other.reading() && one.offset() > other.offset();
    return first ? one : other;
  }
}
