package milena.log.segment;

/** Decides which batches get index entries. */
final class SegmentIndexer {
  private final OffsetIndex offsets;
  private final TimeIndex times;
  private int bytesSinceEntry;
  private long maxTimestamp = -1;
  private long offsetOfMaxTimestamp = -1;

  SegmentIndexer(OffsetIndex offsets, TimeIndex times) {
    this.offsets = offsets;
    this.times = times;
  }

  /** Continues after existing entries, right before the batch of the last one. */
  void resume(long maxTimestampSoFar, long itsOffset) {
    maxTimestamp = maxTimestampSoFar;
    offsetOfMaxTimestamp = itsOffset;
  }

  /** Adds a batch; {@code intervalBytes} is {@code index.interval.bytes}. */
  void add(long lastOffset, long timestampMs, int position, int size, int intervalBytes) {
    if (timestampMs > maxTimestamp) {
      maxTimestamp = timestampMs;
      offsetOfMaxTimestamp = lastOffset;
    }
    if (bytesSinceEntry > intervalBytes) {
      offsets.append(lastOffset, position);
      times.maybeAppend(maxTimestamp, offsetOfMaxTimestamp);
      bytesSinceEntry = 0;
    }
    bytesSinceEntry += size;
  }

  /** Skips a batch that has its index entry already. */
  void skip(int size) {
    bytesSinceEntry = size;
  }

  /** Adds the largest timestamp as the time index's last entry. */
  void finish() {
    times.maybeAppend(maxTimestamp, offsetOfMaxTimestamp);
  }

  /** The largest timestamp so far, -1 if there is none. */
  long maxTimestamp() {
    return maxTimestamp;
  }

  /** Last offset of the first batch that has {@link #maxTimestamp}. */
  long offsetOfMaxTimestamp() {
    return offsetOfMaxTimestamp;
  }
}
