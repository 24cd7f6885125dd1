package milena.log;

/**
 * Tracks which records were written so recently that they are certainly in the page cache: those of
 * the last one to two minutes, or the last 64 to 128 MiB if that is less. It keeps only two
 * offsets, so that it costs little per batch.
 *
 * <p>The log's writer adds writes; any thread may ask.
 */
final class RecentWrites {
  static final long SPAN_MS = 60_000;
  static final long SPAN_BYTES = 64 << 20;

  private volatile long from = Long.MAX_VALUE;
  private volatile long sinceMs;
  private long spanFrom = Long.MAX_VALUE;
  private long spanBytes = SPAN_BYTES;

  /** Records a write that starts at this offset. */
  void add(long baseOffset, int bytes, long nowMs) {
    long tookMs = nowMs - sinceMs;
    if (spanBytes >= SPAN_BYTES || tookMs >= SPAN_MS) {
      from = tookMs >= 2 * SPAN_MS ? baseOffset : spanFrom;
      spanFrom = baseOffset;
      spanBytes = 0;
      sinceMs = nowMs;
    }
    if (baseOffset < spanFrom) {
      spanFrom = baseOffset; // the log was truncated
    }
    if (baseOffset < from) {
      from = baseOffset;
    }
    spanBytes += bytes;
  }

  /** Whether the record at this offset was written recently. */
  boolean include(long offset, long nowMs) {
    return offset >= from && nowMs - sinceMs < 2 * SPAN_MS;
  }
}
