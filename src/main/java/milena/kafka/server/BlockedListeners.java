package milena.kafka.server;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import milena.metrics.Family;
import milena.metrics.RecentRate;
import milena.metrics.Samples;

/** Adds up how long new connections of each listener had to wait for a slot. Thread-safe. */
final class BlockedListeners {
  private static final Family BLOCKED =
      Family.share(
          "kafka.network",
          "Acceptor",
          "AcceptorBlockedPercent",
          "Fraction of time that connection limits block new connections, 0 to 1.",
          "listener");

  private final Map<String, Listener> byName = new TreeMap<>();

  private static final class Listener {
    private final RecentRate share;
    private boolean isBlocked;
    private long sinceMs;
    private long blockedMs;

    Listener(long nowMs) {
      share = new RecentRate(0, nowMs);
    }

    void blocked(boolean now, long nowMs) {
      blockedMs += isBlocked ? nowMs - sinceMs : 0;
      isBlocked = now;
      sinceMs = nowMs;
    }

    double share(long nowMs) {
      blocked(isBlocked, nowMs);
      return share.perSecond((double) blockedMs / TimeUnit.SECONDS.toMillis(1), nowMs);
    }
  }

  /** Says whether a listener's new connections wait from now on. */
  synchronized void blocked(String listener, boolean now, long nowMs) {
    byName.computeIfAbsent(listener, missing -> new Listener(nowMs)).blocked(now, nowMs);
  }

  synchronized void show(Samples samples, long nowMs) {
    byName.forEach((name, listener) -> samples.add(BLOCKED, listener.share(nowMs), name));
  }
}
