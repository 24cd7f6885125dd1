package milena.mirror.core;

/**
 * Limits the memory and the throughput of a broker's fetches from one source. Unlike a {@link
 * milena.common.RateLimiter}, it never blocks, and it saves quota while a fetch is in flight: a
 * response is paid for by delaying the next fetches. The class is single-threaded.
 */
public final class FetchBudget {
  private static final int TOTAL_MAX_BYTES = 64 << 20;
  private static final int FETCH_MAX_BYTES = 16 << 20;
  private static final double SECOND_MS = 1000;

  /** One round of fetches takes this much of the quota, and unused quota is kept this long. */
  private static final int BURST_MS = 250;

  private final long memoryBytes;
  private double bytesPerMs = Double.POSITIVE_INFINITY;
  private double owedBytes;
  private long updatedMs;

  public FetchBudget(long heapBytes) {
    this.memoryBytes = Math.min(TOTAL_MAX_BYTES, heapBytes / 16);
  }

  /** Sets the throughput limit; 0 removes it. */
  public void limit(long bytesPerSecond) {
    bytesPerMs = bytesPerSecond > 0 ? bytesPerSecond / SECOND_MS : Double.POSITIVE_INFINITY;
  }

  /** The size of a fetch, if this many source brokers are fetched from. */
  public int fetchBytes(int brokers) {
    double share = Math.min(memoryBytes, bytesPerMs * BURST_MS) / brokers;
    return (int) Math.ceil(Math.min(share, FETCH_MAX_BYTES));
  }

  public boolean allowsFetch(long nowMs) {
    spend(0, nowMs);
    return owedBytes <= 0;
  }

  public void spend(int bytes, long nowMs) {
    double earnedBytes = bytesPerMs * Math.max(0, nowMs - updatedMs);
    owedBytes =
        Double.isInfinite(bytesPerMs)
            ? 0
            : Math.max(owedBytes - earnedBytes, -bytesPerMs * BURST_MS) + bytes;
    updatedMs = nowMs;
  }
}
