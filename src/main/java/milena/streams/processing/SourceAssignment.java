package milena.streams.processing;

import milena.streams.ConsumerMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;

/**
 * Identifies one assignment of a partition to a source. All its records have an equal value.
 *
 * @param position stands for any offset of the assignment
 */
record SourceAssignment(OffsetKeeper source, Position position) {

  static SourceAssignment of(CommittableOffset offset) {
    var only = ConsumerMessage.positions(offset).entrySet().iterator().next();
    Position next = only.getValue().get(0);
    return new SourceAssignment(
        only.getKey(), new Position(next.partition(), next.reading(), 0, -1, ""));
  }

  /** Whether its offsets can't be committed any more, so that its records will be read again. */
  boolean isLost() {
    return source.isClosed() || isRevoked();
  }

  boolean isRevoked() {
    return !source.isCurrent(position);
  }
}
