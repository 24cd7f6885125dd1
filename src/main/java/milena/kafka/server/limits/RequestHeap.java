package milena.kafka.server.limits;

import java.util.concurrent.atomic.AtomicLong;
import milena.kafka.server.wire.RequestReader;

/**
 * Limits the heap of all in-flight requests, as {@link RequestReader} estimates it. A large request
 * waits until it would leave enough heap for smaller ones. Small requests always start, but their
 * connections serve one at a time while the limit is reached.
 *
 * <p>Produce requests hold their heap until followers have fetched the records, so followers have a
 * reserve.
 *
 * <p>Thread-safe.
 */
public final class RequestHeap {
  /** Most requests take less, and don't touch the shared counter. */
  private static final int UNCOUNTED_BYTES = 8 << 10;

  private static final int SMALL_BYTES = 64 << 10;

  private final long maxBytes;
  private final AtomicLong takenBytes = new AtomicLong();
  private final AtomicLong takenReserveBytes = new AtomicLong();

  /**
   * @param heapBytes the JVM's largest heap, of which requests get a third
   */
  public RequestHeap(long heapBytes) {
    this.maxBytes = heapBytes / 3;
  }

  /** A request that takes more never finds room. */
  public long requestMaxBytes() {
    return maxBytes / 2;
  }

  /** Whether even small requests find no room. */
  public boolean isFull() {
    return !fits(SMALL_BYTES, takenBytes.get());
  }

  private boolean fits(long bytes, long taken) {
    return bytes <= (maxBytes - taken) / 2;
  }

  /**
   * Takes a request's bytes; false if it must wait.
   *
   * @param isLongPoll whether it stays for as long as its client likes. It must leave more room
   */
  public boolean take(long bytes, boolean isLongPoll) {
    long leftBytes = isLongPoll ? maxBytes / 4 : 0;
    while (bytes > UNCOUNTED_BYTES) {
      long taken = takenBytes.get();
      // Other requests are always under way, and must not keep the largest one out for ever.
      if (bytes > SMALL_BYTES && !fits(bytes, taken + leftBytes) && taken > maxBytes / 4) {
        return false;
      } else if (takenBytes.compareAndSet(taken, taken + bytes)) {
        break;
      }
    }
    return true;
  }

  /** Gives back what a request has taken. */
  public void give(long bytes) {
    if (bytes > UNCOUNTED_BYTES) {
      takenBytes.addAndGet(-bytes);
    }
  }

  /** Takes the bytes of a follower's fetch that has found no other room; false if it must wait. */
  public boolean takeReserve(long bytes) {
    if (takenReserveBytes.addAndGet(bytes) <= maxBytes / 4) {
      return true;
    }
    giveReserve(bytes);
    return false;
  }

  public void giveReserve(long bytes) {
    takenReserveBytes.addAndGet(-bytes);
  }

  public long takenBytes() {
    return takenBytes.get() + takenReserveBytes.get();
  }
}
