package milena.quota;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Keeps a counter for each key. A counter that is unused for an hour expires within another hour.
 * The hour ends early after {@link #MAX} keys, so that one client with ever new keys only makes
 * idle counters expire sooner. Thread-safe.
 */
public final class Counters<K, C> {
  static final int MAX = 20_000;
  static final long SILENT_MS = 3_600_000;

  private final Supplier<C> fresh;
  private final AtomicReference<Hour<K, C>> hour = new AtomicReference<>();

  /** The counters that were used since a time, and those of the hour before. */
  private record Hour<K, C>(long sinceMs, Map<K, C> used, Map<K, C> before) {}

  /**
   * @param fresh creates a counter
   */
  public Counters(Supplier<C> fresh) {
    this.fresh = fresh;
  }

  public C find(K key, long nowMs) {
    Hour<K, C> current = hour.get();
    if (isOver(current, nowMs)) {
      current = hour.updateAndGet(last -> isOver(last, nowMs) ? after(last, nowMs) : last);
    }
    C counter = current.used().get(key);
    return counter == null ? add(current, key) : counter;
  }

  private static boolean isOver(Hour<?, ?> hour, long nowMs) {
    return hour == null || nowMs - hour.sinceMs() >= SILENT_MS || hour.used().size() >= MAX;
  }

  private C add(Hour<K, C> current, K key) {
    return current
        .used()
        .computeIfAbsent(
            key,
            missing -> {
              C before = current.before().get(missing);
              return before == null ? fresh.get() : before;
            });
  }

  /** The counters that were used in the last hour, and some that were used in the hour before. */
  public Map<K, C> recent(long nowMs) {
    Hour<K, C> last = hour.get();
    if (last == null || nowMs - last.sinceMs() >= 2 * SILENT_MS) {
      return Map.of();
    }
    Map<K, C> all = new HashMap<>(last.before());
    all.putAll(last.used());
    return all;
  }

  private Hour<K, C> after(Hour<K, C> last, long nowMs) {
    boolean isRecent = last != null && nowMs - last.sinceMs() < 2 * SILENT_MS;
    return new Hour<>(nowMs, new ConcurrentHashMap<>(), isRecent ? last.used() : Map.of());
  }
}
