package milena.chaos;

import java.util.Map;
import java.util.TreeMap;
import milena.chaos.Finding.Kind;
import org.apache.kafka.common.TopicPartition;

/**
 * All reads of a partition's committed records must give the same records in the same order,
 * whether they come from a disk or from the store. For one thread.
 */
final class Rereads {
  private final History history;
  private final TopicPartition at;
  private final TreeMap<Long, Long> values = new TreeMap<>();
  private long position;

  Rereads(History history, TopicPartition at) {
    this.history = history;
    this.at = at;
  }

  /** Another read begins at this offset, which is no lower than the last one's. Returns it. */
  long begin(long offset) {
    position = offset;
    return offset;
  }

  void read(long offset, long value) {
    Map.Entry<Long, Long> next = values.ceilingEntry(position);
    if (offset < position) {
      history.found(Kind.BACKWARDS, "%s gives %d after %d".formatted(at, offset, position - 1));
    } else if (next == null) {
      values.put(offset, value);
    } else if (!next.equals(Map.entry(offset, value))) {
      history.found(
          next.getKey() < offset ? Kind.SKIPPED : Kind.INCONSISTENT_OFFSET,
          "%s gives %d=%d, where an earlier read got %s".formatted(at, offset, value, next));
    }
    position = offset + 1;
  }
}
