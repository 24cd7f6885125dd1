package milena.cli.client.groups;

import java.util.Arrays;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * Tracks the progress of a redrive in one dead-letter partition. It is stored as a committed
 * offset, whose metadata lists later records that succeeded while an earlier one failed.
 */
final class RedrivePosition {
  /** So many offsets fit into the 4,096 bytes that metadata may have by default. */
  static final int LETTERS_AHEAD_MAX = 200;

  private final TreeSet<Long> doneAhead = new TreeSet<>();
  private long offset;

  /**
   * @param stored null for none
   * @param end of the partition; a position beyond it is that of an earlier topic
   */
  RedrivePosition(OffsetAndMetadata stored, long end) {
    if (stored != null && stored.offset() <= end) {
      offset = stored.offset();
      Arrays.stream(stored.metadata().split(","))
          .filter(number -> number.matches("\\d{1,18}"))
          .forEach(number -> doneAhead.add(Long.parseLong(number)));
    }
  }

  /** All dead letters before it are done. */
  long offset() {
    return offset;
  }

  boolean isDone(long letter) {
    return doneAhead.contains(letter);
  }

  void done(long letter) {
    doneAhead.add(letter);
  }

  void moveTo(long next) {
    offset = next;
    doneAhead.headSet(next).clear();
  }

  OffsetAndMetadata stored() {
    return new OffsetAndMetadata(
        offset, doneAhead.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }
}
