package milena.metadata.recovery;

import milena.metadata.recovery.LogEnd.Condition;

/**
 * Holds a {@link LogEnd} as it is sent and stored. Releases 0.4 and 0.5 compare only epochs and
 * offsets, so a damaged log has one offset less, which loses ties, and a diverged log has the
 * bitwise complements of both.
 *
 * @param isDamaged null if such a release has written it
 */
record EncodedLogEnd(int epoch, long offset, long committedEnd, Boolean isDamaged) {
  static EncodedLogEnd of(LogEnd end) {
    boolean isDamaged = end.condition() == Condition.DAMAGED;
    long offset = isDamaged ? end.offset() - 1 : end.offset();
    return end.isDiverged()
        ? new EncodedLogEnd(~end.epoch(), ~offset, end.committedEnd(), isDamaged)
        : new EncodedLogEnd(end.epoch(), offset, end.committedEnd(), isDamaged);
  }

  LogEnd decode(boolean isIncomplete) {
    if (offset < 0) {
      return new EncodedLogEnd(~epoch, ~offset, committedEnd, isDamaged)
          .decode(isIncomplete)
          .diverged();
    } else if (!isIncomplete) {
      return new LogEnd(epoch, offset, Condition.INTACT, committedEnd);
    }
    return (isDamaged == null ? committedEnd == offset + 1 : isDamaged)
        ? new LogEnd(epoch, offset + 1, Condition.DAMAGED, committedEnd)
        : new LogEnd(epoch, offset, Condition.SHORTENED, committedEnd);
  }
}
