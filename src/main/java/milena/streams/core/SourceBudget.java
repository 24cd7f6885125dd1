package milena.streams.core;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the bytes that all partitions of a source hold and have requested. It is thread-safe,
 * since fetches and streams use it on their own threads.
 *
 * <p>A partition with a backlog reserves the size of its read first, and waits its turn if that
 * doesn't fit. A partition that has caught up reserves nothing, because its read may wait for long.
 * A response that exceeds its reservation and doesn't fit is dropped, and read again with a
 * reservation of its size. A batch above the limit is accepted when nothing else is held.
 */
public final class SourceBudget {
  /** The result of {@link Account#reserve} if the read must not be sent yet. */
  public static final long WAIT = -1;

  /** Smaller reads would mostly be overhead. */
  private static final int READ_BYTES_MIN = 32 * 1024;

  private final long limitBytes;
  private final int readBytesMax;
  private final Consumer<Runnable> callbacks;
  private final Set<Account> waiting = new LinkedHashSet<>();

  /** In the order in which they have started to hold their present records. */
  private final Set<Account> holding = new LinkedHashSet<>();

  private long usedBytes;
  private int accounts;
  private int accountsBehind;
  private long rounds;

  /**
   * @param callbacks runs them later, outside the locks of the caller
   */
  public SourceBudget(long limitBytes, int readBytesMax, Consumer<Runnable> callbacks) {
    this.limitBytes = limitBytes;
    this.readBytesMax = (int) Math.min(readBytesMax, limitBytes);
    this.callbacks = callbacks;
  }

  /**
   * @param onTurn the partition may repeat its {@link Account#reserve}
   * @param onEvict the partition should drop its records
   */
  public synchronized Account open(Runnable onTurn, Runnable onEvict) {
    accounts++;
    accountsBehind++;
    return new Account(onTurn, onEvict);
  }

  /** Whether a partition waits for its turn. */
  public synchronized boolean isContended() {
    return !waiting.isEmpty();
  }

  /** What an evicted partition may keep. If all keep that much, each waiting read still fits. */
  public synchronized int keptBytes() {
    long largestBytes = waiting.stream().mapToLong(each -> each.wantedBytes).max().orElse(0);
    return (int)
        Math.min(readBytesMax, Math.max(0, limitBytes - largestBytes) / Math.max(1, 2 * accounts));
  }

  /**
   * Makes room for the waiting partitions at the expense of those that have finished no chunk since
   * the previous call. Call it periodically if a partition's stream can stall on its own.
   */
  public synchronized void evictStalled() {
    long missingBytes = waiting.stream().mapToLong(each -> each.wantedBytes).sum();
    int keptBytes = keptBytes();
    for (Account each : List.copyOf(holding)) {
      if (missingBytes <= 0 || each.holdsSinceRound == rounds) {
        break;
      }
      if (each.heldBytes <= keptBytes) {
        continue;
      }
      missingBytes -= each.heldBytes - keptBytes;
      // A stream whose thread is blocked can't respond, so the others come first next time.
      each.holdFromNow();
      callbacks.accept(each.onEvict);
    }
    rounds++;
  }

  private boolean fits(long bytes) {
    return usedBytes == 0 || usedBytes + bytes <= limitBytes;
  }

  private void free(long bytes) {
    usedBytes -= bytes;
    while (!waiting.isEmpty() && fits(waiting.iterator().next().wantedBytes)) {
      Account next = waiting.iterator().next();
      waiting.remove(next);
      next.grantedBytes = next.wantedBytes;
      usedBytes += next.grantedBytes;
      callbacks.accept(next::takeTurn);
    }
  }

  /** One partition's part of the budget. */
  public final class Account {
    private final Runnable onTurn;
    private final Runnable onEvict;
    private long heldBytes;
    private long wantedBytes;

    /** Reserved for the partition's turn, and not claimed yet. */
    private long grantedBytes;

    private long holdsSinceRound;
    private boolean isBehind = true;
    private boolean isClosed;

    private Account(Runnable onTurn, Runnable onEvict) {
      this.onTurn = onTurn;
      this.onEvict = onEvict;
    }

    /** The size of a read with which each partition that has a backlog can hold two. */
    public int fairReadBytes() {
      synchronized (SourceBudget.this) {
        long fairBytes = limitBytes / Math.max(1, 2 * accountsBehind);
        return (int) Math.min(readBytesMax, Math.max(READ_BYTES_MIN, fairBytes));
      }
    }

    /** The size of a read if no other partition competes. */
    public int fullReadBytes() {
      return readBytesMax;
    }

    /** Says whether the partition may have more records than it has fetched. */
    public void setBehind(boolean behind) {
      synchronized (SourceBudget.this) {
        accountsBehind += Boolean.compare(behind, isBehind);
        isBehind = behind;
      }
    }

    /**
     * Reserves room for a read, until {@link #settle}. A partition that still holds records doesn't
     * get in line: it asks again when it has emitted them.
     *
     * @return the reserved bytes, or {@link #WAIT}
     */
    public long reserve(long bytes) {
      synchronized (SourceBudget.this) {
        if (grantedBytes > 0 || !isBehind) {
          long granted = grantedBytes;
          grantedBytes = 0;
          return granted;
        }
        if (waiting.isEmpty() && fits(bytes)) {
          usedBytes += bytes;
          return bytes;
        }
        if (heldBytes == 0 && waiting.add(this)) {
          wantedBytes = Math.max(1, bytes);
        }
        return WAIT;
      }
    }

    private void takeTurn() {
      onTurn.run();
      synchronized (SourceBudget.this) {
        long unclaimedBytes = grantedBytes;
        grantedBytes = 0;
        free(unclaimedBytes);
      }
    }

    /**
     * Ends a read.
     *
     * @param bytes the size of the response; 0 if there is none to keep
     * @return whether the response may be kept, in which case it counts as held
     */
    public boolean settle(long reservedBytes, long bytes) {
      synchronized (SourceBudget.this) {
        usedBytes -= reservedBytes;
        boolean isKept =
            bytes <= reservedBytes || fits(bytes) && (reservedBytes > 0 || waiting.isEmpty());
        hold(heldBytes + (isKept ? bytes : 0));
        return isKept;
      }
    }

    /** Sets the bytes that the partition holds now. */
    public void hold(long bytes) {
      synchronized (SourceBudget.this) {
        if (bytes == 0) {
          holding.remove(this);
        } else if (heldBytes == 0 || bytes < heldBytes) {
          holdFromNow();
        }
        long freedBytes = heldBytes - bytes;
        heldBytes = bytes;
        free(freedBytes);
      }
    }

    private void holdFromNow() {
      holding.remove(this);
      holding.add(this);
      holdsSinceRound = rounds;
    }

    /** The partition reads no more. A read in flight is still settled. */
    public void close() {
      synchronized (SourceBudget.this) {
        accounts -= isClosed ? 0 : 1;
        isClosed = true;
        waiting.remove(this);
        setBehind(false);
        hold(0);
      }
    }
  }
}
