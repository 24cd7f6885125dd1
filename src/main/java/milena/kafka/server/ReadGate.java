package milena.kafka.server;

import io.netty.channel.Channel;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import milena.kafka.server.limits.RequestBudget;
import milena.kafka.server.wire.FrameReader;

/**
 * Pauses reading from a connection while its client exceeds a quota, the {@link RequestBudget} is
 * exhausted, the client doesn't read its responses, or too many of its requests are unanswered.
 * Closes a connection whose partial request stalls while others wait for memory.
 *
 * <p>Writes hold their part of the budget until followers have fetched them. So a follower's next
 * request is read even without room.
 *
 * <p>Runs on the connection's event loop.
 */
final class ReadGate {
  private static final long FRAME_CHECK_MS = 1_000;

  /** The longest pause in a partial request while others wait for memory. */
  private static final long SILENT_MS = 2_000;

  /** The longest time for a request to arrive while others wait for memory. */
  private static final long STALLED_MS = 10_000;

  private final RequestBudget budget;
  private final LongSupplier nanos;
  private final int requestsMax;
  private final FrameReader reader;
  private final IntSupplier pending;
  private final Runnable wake;
  private final Consumer<String> close;

  private final Channel channel;
  private boolean closed;
  private boolean awaitingRoom;
  private boolean watchingFrame;
  private boolean servesFollower;
  private volatile long lastReadNanos;
  private long readableSinceNanos;

  /** The timer that ends throttling; null if the client is not throttled. */
  private Future<?> pause;

  private long pausedUntilNanos;

  /**
   * @param pending the connection's number of unanswered requests
   * @param wake makes the connection call {@link #mayHaveRoom} and {@link #readOrPause} on its
   *     event loop; called from any thread
   * @param close closes the connection, for the given reason
   */
  ReadGate(
      ClientIdentity client,
      FrameReader reader,
      IntSupplier pending,
      Runnable wake,
      Consumer<String> close) {
    ServerContext server = client.server();
    this.channel = client.channel();
    this.budget = server.budget();
    this.nanos = server.nanos();
    this.lastReadNanos = nanos.getAsLong();
    this.readableSinceNanos = lastReadNanos;
    this.requestsMax = server.config().requests().perConnection();
    this.reader = reader;
    this.pending = pending;
    this.wake = wake;
    this.close = close;
  }

  void hasRead() {
    lastReadNanos = nanos.getAsLong();
  }

  /** The time of the last read, by the server's clock; any thread. */
  long lastReadNanos() {
    return lastReadNanos;
  }

  /** A request has started, which is a follower's fetch or not. */
  void serves(boolean follower) {
    servesFollower = follower;
  }

  /** There may be room in the budget. */
  void mayHaveRoom() {
    awaitingRoom = false;
  }

  /** Reads nothing for this time. Requests that have arrived are still served. */
  void pause(int ms) {
    long untilNanos = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(ms);
    if (pause == null || untilNanos - pausedUntilNanos > 0) {
      endPause();
      pausedUntilNanos = untilNanos;
      pause =
          channel
              .eventLoop()
              .schedule(
                  () -> {
                    endPause();
                    wake.run();
                  },
                  ms,
                  TimeUnit.MILLISECONDS);
    }
  }

  private void endPause() {
    if (pause != null) {
      pause.cancel(false);
      pause = null;
    }
  }

  /** The connection has closed: drops its partial request. */
  void close() {
    endPause();
    closed = true;
    reader.close();
    budget.endOverrun(reader);
  }

  /** Starts or pauses reading. While paused, {@code wake} leads to the next call. */
  void readOrPause() {
    boolean room = hasRoom();
    boolean read =
        pause == null && room && channel.isWritable() && pending.getAsInt() < requestsMax;
    if (channel.config().isAutoRead() != read) {
      channel.config().setAutoRead(read);
      readableSinceNanos = nanos.getAsLong();
    }
    if (reader.midFrame() && !watchingFrame) {
      watchingFrame = true;
      channel.eventLoop().schedule(this::checkFrame, FRAME_CHECK_MS, TimeUnit.MILLISECONDS);
    }
    if (!room && !awaitingRoom) {
      awaitingRoom = true;
      budget.whenRoom(wake);
      boolean meanwhile = reader.midFrame() ? budget.nobodyOverruns() : !budget.exhausted();
      if (meanwhile) {
        wake.run(); // room may have appeared before whenRoom() was called
      }
    }
  }

  private boolean hasRoom() {
    if (!reader.midFrame()) {
      budget.endOverrun(reader);
      return !budget.exhausted() || servesFollower && pending.getAsInt() == 0;
    }
    // Takes memory before reading, so that other connections see how much is left.
    if (reader.frameBytes() == 0 || reader.hasSpareMemory() || reader.grow()) {
      return true;
    }
    if (budget.mayOverrun(reader)) {
      reader.overrun();
      return true;
    }
    return false;
  }

  /** Closes the connection if its partial request stalls while others wait for memory. */
  private void checkFrame() {
    watchingFrame = false;
    if (closed || !reader.midFrame()) {
      return;
    }
    long now = nanos.getAsLong();
    boolean reads = channel.config().isAutoRead();
    long silentNanos = reads ? now - Math.max(lastReadNanos, readableSinceNanos) : 0;
    long shortageNanos = budget.shortageNanos(now);
    long stalledNanos = Math.min(shortageNanos, reader.frameNanos(now));
    if (shortageNanos > 0 && TimeUnit.NANOSECONDS.toMillis(silentNanos) >= SILENT_MS
        || TimeUnit.NANOSECONDS.toMillis(stalledNanos) >= STALLED_MS) {
      close.accept("its request stalled while others waited for memory");
    } else {
      readOrPause();
    }
  }
}
