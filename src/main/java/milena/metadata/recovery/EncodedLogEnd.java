package milena.metadata.recovery;

import java.util.List;
import milena.metadata.recovery.LogEnd.Condition;

/**
 * Holds a {@link LogEnd} as it is sent and stored. A damaged log has one offset less, and a
 * diverged log has the bitwise complements of its epoch and offset. The form dates from releases
 * that compared only those two numbers, and release 0.7 reads no other.
 *
 * @param details null if release 0.4 or 0.5 has stored it
 */
public record EncodedLogEnd(int epoch, long offset, long committedEnd, Details details) {
  /**
   * @param forkEpoch 0 if release 0.6 has stored it; no fork has that epoch
   */
  public record Details(boolean isDamaged, int committedEpoch, int begunEpoch, int forkEpoch) {}

  static EncodedLogEnd of(LogEnd end) {
    Details details =
        new Details(
            end.condition() == Condition.DAMAGED,
            end.committedEpoch(),
            end.begunEpoch(),
            end.forkEpoch());
    long offset = details.isDamaged ? end.offset() - 1 : end.offset();
    return end.isDiverged()
        ? new EncodedLogEnd(~end.epoch(), ~offset, end.committedEnd(), details)
        : new EncodedLogEnd(end.epoch(), offset, end.committedEnd(), details);
  }

  static EncodedLogEnd of(List<Long> numbers) {
    return new EncodedLogEnd(
        numbers.get(0).intValue(),
        numbers.get(1),
        numbers.get(2),
        numbers.size() > 5
            ? new Details(
                numbers.get(3) != 0,
                numbers.get(4).intValue(),
                numbers.get(5).intValue(),
                numbers.size() > 6 ? numbers.get(6).intValue() : 0)
            : null);
  }

  List<Number> numbers() {
    List<Number> all =
        List.of(
            epoch,
            offset,
            committedEnd,
            details.isDamaged ? 1 : 0,
            details.committedEpoch,
            details.begunEpoch,
            details.forkEpoch);
    return details.forkEpoch > 0 ? all : all.subList(0, 6);
  }

  LogEnd decode(boolean isIncomplete) {
    if (offset < 0) {
      return new EncodedLogEnd(~epoch, ~offset, committedEnd, details)
          .decode(isIncomplete)
          .diverged(true);
    }
    Details known = details == null ? new Details(committedEnd == offset + 1, -1, -1, 0) : details;
    int forkEpoch = known.forkEpoch > 0 ? known.forkEpoch : -1;
    if (!isIncomplete) {
      return new LogEnd(
          epoch, offset, Condition.INTACT, committedEnd, -1, known.begunEpoch, forkEpoch, false);
    }
    return new LogEnd(
        epoch,
        known.isDamaged ? offset + 1 : offset,
        known.isDamaged ? Condition.DAMAGED : Condition.SHORTENED,
        committedEnd,
        known.committedEpoch,
        known.begunEpoch,
        forkEpoch,
        false);
  }
}
