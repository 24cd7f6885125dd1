package milena.group.offsets;

import milena.group.message.CommittedOffset;

/**
 * Pairs a committed offset with the log offset of its record.
 *
 * @param recordOffset the log offset of the commit's record
 */
record PlacedOffset(CommittedOffset offset, long recordOffset) {

  static PlacedOffset later(PlacedOffset one, PlacedOffset other) {
    return one.recordOffset >= other.recordOffset ? one : other;
  }
}
