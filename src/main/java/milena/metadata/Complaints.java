package milena.metadata;

import java.util.List;
import milena.metadata.Degradation.Cause;
import org.apache.kafka.common.Uuid;

/**
 * Holds what a broker reports in a heartbeat as evidence for a {@link Degradation}. Each heartbeat
 * repeats the stalls of the last two {@linkplain #unitMs units}, so a new controller needs only
 * one.
 *
 * @param responsive the leaders from which bytes have arrived in the last unit
 * @param idle the other leaders whose responses are not due yet
 */
public record Complaints(
    List<Uuid> fullDirectories, List<Stall> stalls, List<Integer> responsive, List<Integer> idle) {
  public static final Complaints NONE = new Complaints(List.of(), List.of(), List.of(), List.of());
  public static final int NO_PEER = -1;

  /** Short sessions are meant to speed up failover, not to degrade a broker for a hiccup. */
  private static final long UNIT_MIN_MS = 3_000;

  /**
   * A time in which the broker waited for something that was overdue.
   *
   * @param peer the node at the other end, or {@link #NO_PEER}
   * @param directory the log directory, or {@link Degradation#WHOLE_BROKER}
   * @param endedMsAgo negative while it lasts
   * @param isProbe whether it is a directory's probe, which waits for nothing but the disk
   */
  public record Stall(
      Cause cause, int peer, Uuid directory, long beganMsAgo, long endedMsAgo, boolean isProbe) {
    public long lengthMs() {
      return beganMsAgo - Math.max(0, endedMsAgo);
    }

    public boolean lastsFor(long ms) {
      return endedMsAgo < 0 && beganMsAgo >= ms;
    }
  }

  public Complaints {
    fullDirectories = List.copyOf(fullDirectories);
    stalls = List.copyOf(stalls);
    responsive = List.copyOf(responsive);
    idle = List.copyOf(idle);
  }

  /** How long stalls may take in all, within twice that time, before a broker is degraded. */
  public static long unitMs(long detectionMs) {
    return Math.max(detectionMs, UNIT_MIN_MS);
  }
}
