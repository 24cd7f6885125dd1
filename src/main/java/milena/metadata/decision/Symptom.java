package milena.metadata.decision;

import java.util.Comparator;
import java.util.List;
import milena.metadata.Complaints;
import milena.metadata.Degradation.Cause;
import org.apache.kafka.common.Uuid;

/**
 * Describes a broker's stall on the controller's clock.
 *
 * @param peer as in {@link Complaints.Stall}
 */
record Symptom(
    int broker, Cause cause, int peer, Uuid directory, long fromMs, long toMs, boolean isOngoing) {

  static Symptom of(int broker, Complaints.Stall stall, boolean isOngoing, long nowMs) {
    long fromMs = nowMs - stall.beganMsAgo();
    return new Symptom(
        broker,
        stall.cause(),
        stall.peer(),
        stall.directory(),
        fromMs,
        fromMs + stall.lengthMs(),
        isOngoing);
  }

  Symptom since(long earliestMs) {
    return new Symptom(
        broker, cause, peer, directory, Math.max(fromMs, earliestMs), toMs, isOngoing);
  }

  boolean involves(int node) {
    return broker == node || peer == node;
  }

  /** Either end of a link may be at fault. A controller may just be busy. */
  boolean blames(int node) {
    return broker == node || peer == node && cause == Cause.NETWORK;
  }

  /** The other end as seen from this node; the node itself if there is none. */
  int counterpartOf(int node) {
    return broker == node && peer != Complaints.NO_PEER ? peer : broker;
  }

  /**
   * The time that these symptoms cover together.
   *
   * @param pastMaxMs the most that counts of one stall that is over
   */
  static long stalledMs(List<Symptom> symptoms, long pastMaxMs) {
    long sumMs = 0;
    long fromMs = Long.MIN_VALUE;
    long toMs = Long.MIN_VALUE;
    long maxMs = 0;
    for (Symptom each : symptoms.stream().sorted(Comparator.comparing(Symptom::fromMs)).toList()) {
      if (each.fromMs > toMs) {
        sumMs += Math.min(toMs - fromMs, maxMs);
        fromMs = each.fromMs;
        maxMs = pastMaxMs;
      }
      toMs = Math.max(toMs, each.toMs);
      maxMs = each.isOngoing ? Long.MAX_VALUE : maxMs;
    }
    return sumMs + Math.min(toMs - fromMs, maxMs);
  }
}
