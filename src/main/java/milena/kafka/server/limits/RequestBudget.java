package milena.kafka.server.limits;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Limits the memory of all requests, complete and partial. Taking never fails: a connection without
 * room is read no further until there is some.
 *
 * <p>Complete requests release their memory in time, but a client may stop in the middle of one. So
 * large partial requests ({@link #LARGE_BYTES}) may fill half of the budget and all partial ones
 * three quarters, and small requests always find room. If partial requests fill their share, one
 * connection at a time may read on uncounted ({@link #mayOverrun}), so that requests still
 * complete. The limit may therefore be exceeded by one request.
 *
 * <p>Thread-safe.
 */
public final class RequestBudget {
  /** Larger than a producer's largest request by default. */
  static final int LARGE_BYTES = (1 << 20) + (64 << 10);

  /** Wake waiting connections for this much new room, though there was some before. */
  private static final int WORTH_WAKING_BYTES = 64 << 10;

  private final long maxBytes;
  private final LongSupplier nanos;
  private final AtomicLong takenBytes = new AtomicLong();
  private final AtomicLong partialBytes = new AtomicLong();
  private final AtomicReference<Object> overrunning = new AtomicReference<>();
  private final AtomicLong shortSinceNanos;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  /**
   * @param nanos a monotonic clock
   */
  public RequestBudget(long maxBytes, LongSupplier nanos) {
    this.maxBytes = maxBytes;
    this.nanos = nanos;
    this.shortSinceNanos = new AtomicLong(nanos.getAsLong());
  }

  /** The requests that find no room. */
  private enum Shortage {
    NONE,
    LARGE_FRAMES,
    FRAMES,
    ALL
  }

  private Shortage shortage(long taken, long partial) {
    if (taken >= maxBytes) {
      return Shortage.ALL;
    } else if (partial >= share(1)) {
      return Shortage.FRAMES;
    } else {
      return partial >= share(LARGE_BYTES) ? Shortage.LARGE_FRAMES : Shortage.NONE;
    }
  }

  private long share(int frameBytes) {
    return frameBytes >= LARGE_BYTES ? maxBytes / 2 : maxBytes / 4 * 3;
  }

  private Shortage shortage() {
    return shortage(takenBytes.get(), partialBytes.get());
  }

  /** Takes the bytes of a complete request. */
  public void take(long bytes) {
    long partial = partialBytes.get();
    long taken = takenBytes.addAndGet(bytes);
    noteShortage(shortage(taken - bytes, partial), shortage(taken, partial));
  }

  /** Takes bytes for a partial request. */
  public void takeForFrame(long bytes) {
    long partial = partialBytes.addAndGet(bytes);
    long taken = takenBytes.addAndGet(bytes);
    noteShortage(shortage(taken - bytes, partial - bytes), shortage(taken, partial));
  }

  private void noteShortage(Shortage before, Shortage after) {
    if (before == Shortage.NONE && after != Shortage.NONE && nobodyOverruns()) {
      shortSinceNanos.set(nanos.getAsLong());
    }
  }

  /** Gives back the bytes of a complete request. */
  public void give(long bytes) {
    long left = takenBytes.addAndGet(-bytes);
    if (left < 0) {
      throw new IllegalStateException("More bytes given back than were taken: " + left);
    }
    long partial = partialBytes.get();
    wakeIfLess(shortage(left + bytes, partial), shortage(left, partial));
  }

  /** Gives back the bytes of a partial request, which is complete or has failed. */
  public void giveOfFrame(long bytes) {
    long partial = partialBytes.addAndGet(-bytes);
    long left = takenBytes.addAndGet(-bytes);
    if (bytes >= WORTH_WAKING_BYTES) {
      wakeAll();
    } else {
      wakeIfLess(shortage(left + bytes, partial + bytes), shortage(left, partial));
    }
  }

  private void wakeIfLess(Shortage before, Shortage after) {
    if (after.compareTo(before) < 0) {
      wakeAll();
    }
  }

  /** Whether no request at all may begin. */
  public boolean exhausted() {
    return takenBytes.get() >= maxBytes;
  }

  /** Whether a partial request of this length may take more bytes. */
  public boolean hasRoom(int frameBytes, long more) {
    return !exhausted() && partialBytes.get() + more <= share(frameBytes);
  }

  /** How long some requests have found no room; 0 if all do. */
  public long shortageNanos(long nowNanos) {
    return shortage() == Shortage.NONE && nobodyOverruns()
        ? 0
        : Math.max(0, nowNanos - shortSinceNanos.get());
  }

  /** Whether this reader's request is the one that may go on without room. */
  public boolean mayOverrun(Object reader) {
    if (overrunning.get() == reader) {
      return true;
    }
    boolean begins = overrunning.compareAndSet(null, reader);
    if (begins && shortage() == Shortage.NONE) {
      shortSinceNanos.set(nanos.getAsLong());
    }
    return begins;
  }

  /** Whether no request goes on without room. */
  public boolean nobodyOverruns() {
    return overrunning.get() == null;
  }

  /** The reader's request is complete or has failed; does nothing unless it was overrunning. */
  public void endOverrun(Object reader) {
    if (overrunning.get() == reader && overrunning.compareAndSet(reader, null)) {
      wakeAll();
    }
  }

  public long takenBytes() {
    return takenBytes.get();
  }

  /** Calls {@code resume} once, from any thread, when there may be more room. */
  public void whenRoom(Runnable resume) {
    waiting.add(resume);
  }

  private void wakeAll() {
    // A connection that finds no room waits again, but not in this round.
    for (int left = waiting.size(); left > 0; left--) {
      Runnable resume = waiting.poll();
      if (resume == null) {
        return;
      }
      resume.run();
    }
  }
}
