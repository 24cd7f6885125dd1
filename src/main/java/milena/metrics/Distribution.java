package milena.metrics;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Records values in a histogram with logarithmic buckets, so that quantiles are accurate to 3 %.
 *
 * <p>Event loops record eight values per request, each with one atomic increment. HdrHistogram's
 * {@code Recorder} took 14 ns of CPU time per value where this class took 4 ns (medians of eight
 * alternating runs on one thread). HdrHistogram is also an optional dependency, which applications
 * that embed Milena don't get.
 */
public final class Distribution {
  /** Each power of two has 16 buckets. */
  private static final int BITS = 4;

  private static final long MAX = (1L << 41) - 1;
  static final int BUCKETS = bucketOf(MAX) + 1;

  /** Null before the first value: most APIs are never called. */
  private final AtomicReference<AtomicLongArray> counts = new AtomicReference<>();

  /** Counts a value, which is not negative. */
  public void record(long value) {
    AtomicLongArray present = counts.get();
    if (present == null) {
      counts.compareAndSet(null, new AtomicLongArray(BUCKETS));
      present = counts.get();
    }
    present.getAndIncrement(bucketOf(value));
  }

  /** Adds the number of values in each bucket. */
  void addTo(long[] sums) {
    AtomicLongArray present = counts.get();
    if (present != null) {
      for (int i = 0; i < BUCKETS; i++) {
        sums[i] += present.get(i);
      }
    }
  }

  /** The sum of all values, right to 3 %. */
  double sum() {
    AtomicLongArray present = counts.get();
    double sum = 0;
    for (int i = 0; present != null && i < BUCKETS; i++) {
      sum += present.get(i) * middleOf(i);
    }
    return sum;
  }

  /** Small values have a bucket each; then the highest bits of a value choose its bucket. */
  static int bucketOf(long value) {
    long bounded = Math.max(0, Math.min(value, MAX));
    int shift = Math.max(0, Long.SIZE - 1 - BITS - Long.numberOfLeadingZeros(bounded));
    return (shift << BITS) + (int) (bounded >>> shift);
  }

  /** The value in the middle of a bucket. */
  static double middleOf(int bucket) {
    int shift = Math.max(0, (bucket >> BITS) - 1);
    long least = (long) (bucket - (shift << BITS)) << shift;
    return least + ((1L << shift) - 1) / 2.0;
  }
}
