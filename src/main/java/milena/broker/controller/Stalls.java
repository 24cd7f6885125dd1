package milena.broker.controller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import milena.metadata.Complaints;
import milena.metadata.Complaints.Stall;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import org.apache.kafka.common.Uuid;

/**
 * Records when a broker's disks, peers or own timers are overdue. Whoever waits may be blocked, so
 * it only publishes when the result is due, and the reader finds what is late. Thread-safe.
 */
public final class Stalls {
  /** A busy machine causes shorter delays all the time. */
  private static final long STALL_MIN_MS = 250;

  /** The longest stalls are reported, so a heartbeat doesn't grow with the cluster. */
  private static final int REPORTED_MAX = 24;

  private static final int KEPT_MAX = 256;
  private static final long NOT_WAITING = Long.MAX_VALUE;

  private record Ended(Wait what, long fromMs, long toMs) {}

  private final LongSupplier clockMs;
  private final List<Wait> waits = new CopyOnWriteArrayList<>();
  private final Deque<Ended> ended = new ArrayDeque<>();

  /**
   * @param clockMs a clock that only goes forward
   */
  public Stalls(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  public Wait forPeer(int broker) {
    return new Wait(Cause.NETWORK, broker, Degradation.WHOLE_BROKER, false);
  }

  public Wait forDirectory(Uuid directory) {
    return new Wait(Cause.DISK_SLOW, Complaints.NO_PEER, directory, false);
  }

  public Wait forProbe(Uuid directory) {
    return new Wait(Cause.DISK_SLOW, Complaints.NO_PEER, directory, true);
  }

  /** A timer is late if the process was paused. */
  public Wait forTimer() {
    return new Wait(Cause.PAUSES, Complaints.NO_PEER, Degradation.WHOLE_BROKER, false);
  }

  /** The stalls that last, or have ended within this time. */
  public List<Stall> within(long windowMs) {
    long nowMs = clockMs.getAsLong();
    List<Stall> stalls = new ArrayList<>();
    for (Wait each : waits) {
      long dueMs = each.dueMs;
      if (dueMs <= nowMs - STALL_MIN_MS) {
        stalls.add(each.stall(nowMs - dueMs, -1));
      }
    }
    synchronized (ended) {
      for (Ended each : ended) {
        if (nowMs - each.toMs < windowMs) {
          stalls.add(each.what.stall(nowMs - each.fromMs, Math.max(0, nowMs - each.toMs)));
        }
      }
    }
    stalls.sort(Comparator.comparingLong(Stall::lengthMs).reversed());
    return stalls.subList(0, Math.min(stalls.size(), REPORTED_MAX));
  }

  public Complaints complaints(List<Uuid> fullDirectories, long unitMs) {
    long nowMs = clockMs.getAsLong();
    List<Integer> responsive = peers(each -> each.progressMs > nowMs - unitMs);
    List<Integer> idle = peers(each -> each.isOnTime(nowMs) && !responsive.contains(each.peer));
    return new Complaints(fullDirectories, within(2 * unitMs), responsive, idle);
  }

  private List<Integer> peers(Predicate<Wait> which) {
    return waits.stream()
        .filter(each -> each.cause == Cause.NETWORK && which.test(each))
        .map(each -> each.peer)
        .distinct()
        .toList();
  }

  /** Times one operation after another. */
  public final class Wait {
    private final Cause cause;
    private final int peer;
    private final Uuid directory;
    private final boolean isProbe;
    private volatile long dueMs = NOT_WAITING;
    private volatile long progressMs = Long.MIN_VALUE;

    private Wait(Cause cause, int peer, Uuid directory, boolean isProbe) {
      this.cause = cause;
      this.peer = peer;
      this.directory = directory;
      this.isProbe = isProbe;
      waits.add(this);
    }

    /** Does nothing if it has begun already, as before a retry. */
    public synchronized void begin(long expectedMs) {
      if (dueMs == NOT_WAITING) {
        dueMs = clockMs.getAsLong() + expectedMs;
      }
    }

    /** Bytes have arrived from the peer, and the next ones are due at once. */
    public synchronized void progress() {
      progressMs = clockMs.getAsLong();
      if (dueMs != NOT_WAITING) {
        record(progressMs);
        dueMs = progressMs;
      }
    }

    public synchronized void end() {
      if (dueMs != NOT_WAITING) {
        record(clockMs.getAsLong());
        dueMs = NOT_WAITING;
      }
    }

    private boolean isOnTime(long nowMs) {
      return dueMs != NOT_WAITING && dueMs > nowMs - STALL_MIN_MS;
    }

    private void record(long nowMs) {
      if (nowMs - dueMs >= STALL_MIN_MS) {
        synchronized (ended) {
          if (ended.size() == KEPT_MAX) {
            ended.removeFirst();
          }
          ended.add(new Ended(this, dueMs, nowMs));
        }
      }
    }

    public void close() {
      waits.remove(this);
    }

    private Stall stall(long beganMsAgo, long endedMsAgo) {
      return new Stall(cause, peer, directory, beganMsAgo, endedMsAgo, isProbe);
    }
  }
}
