package milena.quota;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps a counter for each key. A counter that is unused for an hour expires within another hour.
 * Beyond {@link #MAX} counters, all new keys share one. Thread-safe; lookups take no lock.
 */
final class Counters<K, C> {
  static final int MAX = 20_000;
  static final long SILENT_MS = 3_600_000;

  private final K shared;
  private final Supplier<C> fresh;
  private volatile Hour<K, C> hour;

  /** The counters that were used since a time, and those of the hour before. */
  private record Hour<K, C>(long sinceMs, Map<K, C> used, Map<K, C> before) {}

  /**
   * @param shared the key of the counter that new keys share at the limit
   * @param fresh creates a counter
   */
  Counters(K shared, Supplier<C> fresh) {
    this.shared = shared;
    this.fresh = fresh;
  }

  /** Counters of clients by their address. No client has the one that new addresses share. */
  static <C> Counters<InetAddress, C> ofAddresses(Supplier<C> fresh) {
    return new Counters<>(new InetSocketAddress(0).getAddress(), fresh);
  }

  C find(K key, long nowMs) {
    Hour<K, C> current = hour;
    if (current == null || nowMs - current.sinceMs() >= SILENT_MS) {
      current = next(nowMs);
    }
    C counter = current.used().get(key);
    return counter == null ? add(current, key) : counter;
  }

  private C add(Hour<K, C> current, K key) {
    return current
        .used()
        .computeIfAbsent(
            current.used().size() < MAX ? key : shared,
            missing -> {
              C before = current.before().get(missing);
              return before == null ? fresh.get() : before;
            });
  }

  /** The counters that were used in the last hour, and some that were used in the hour before. */
  Map<K, C> recent(long nowMs) {
    Hour<K, C> last = hour;
    if (last == null || nowMs - last.sinceMs() >= 2 * SILENT_MS) {
      return Map.of();
    }
    Map<K, C> all = new HashMap<>(last.before());
    all.putAll(last.used());
    return all;
  }

  private synchronized Hour<K, C> next(long nowMs) {
    Hour<K, C> last = hour;
    if (last == null || nowMs - last.sinceMs() >= SILENT_MS) {
      boolean isRecent = last != null && nowMs - last.sinceMs() < 2 * SILENT_MS;
      hour = new Hour<>(nowMs, new ConcurrentHashMap<>(), isRecent ? last.used() : Map.of());
    }
    return hour;
  }
}
