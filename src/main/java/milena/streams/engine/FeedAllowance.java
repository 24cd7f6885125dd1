package milena.streams.engine;

import milena.streams.core.SourceBudget;
import milena.streams.engine.FeedRequests.Size;

/**
 * Sizes a partition's reads, and pays for them from the source's {@link SourceBudget}. Its feed's
 * lock guards it.
 */
final class FeedAllowance {
  /** The terms of one request. */
  record Grant(int maxBytes, long reservedBytes) {
    /** For a request that fetches no records. */
    static final Grant FREE = new Grant(0, 0);
  }

  private final SourceBudget.Account account;

  /** A smaller read would bring no record, or more than was reserved. */
  private int batchBytes;

  private int decompressorBytes;

  FeedAllowance(SourceBudget.Account account) {
    this.account = account;
  }

  /** Null if the read must wait. */
  Grant reserve() {
    int maxBytes = Math.max(account.fairReadBytes(), batchBytes);
    long reservedBytes = account.reserve((long) maxBytes + decompressorBytes);
    if (reservedBytes == SourceBudget.WAIT) {
      return null;
    }
    // The size may have changed while the partition waited for its turn.
    long affordedBytes = reservedBytes == 0 ? maxBytes : reservedBytes - decompressorBytes;
    return new Grant((int) Math.min(maxBytes, affordedBytes), reservedBytes);
  }

  /** Ends a request, and returns whether its records may be kept. */
  boolean settle(Grant grant, Size size) {
    if (size.recordBytes() > 0) {
      batchBytes = size.batchBytes();
      decompressorBytes = size.decompressorBytes();
    }
    boolean isKept = account.settle(grant.reservedBytes(), size.totalBytes());
    if (!isKept) {
      account.setBehind(true);
    }
    return isKept;
  }

  /**
   * A read has succeeded.
   *
   * @param hasMore whether the partition has records behind the fetched ones
   */
  void onFetched(Size size, boolean hasMore) {
    // Only the first partition of a Fetch response gets a batch that is larger than its read.
    boolean wasTooSmall =
        hasMore && size.recordBytes() == 0 && batchBytes < account.fullReadBytes();
    if (wasTooSmall) {
      batchBytes = account.fullReadBytes();
    }
    account.setBehind(wasTooSmall || hasMore && size.recordBytes() > 0);
  }
}
