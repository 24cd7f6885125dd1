package milena.common;

/** Represents the offsets from {@code from} (inclusive) to {@code to} (exclusive). */
public record OffsetRange(long from, long to) {
  public long count() {
    return to - from;
  }

  /** Formats the range for operators, with an inclusive end: "100 to 199". */
  @Override
  public String toString() {
    return from + " to " + (to - 1);
  }
}
