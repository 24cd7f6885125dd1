package milena.kafka.server;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Counts successful and failed authentications by listener. Thread-safe. */
final class LoginCounters implements Metrics.Source {
  /** The outcome of an authentication. */
  enum End {
    LOGGED_IN("successful-authentication-total", "Successful authentications."),
    REFUSED("failed-authentication-total", "Failed authentications."),
    RENEWED("successful-reauthentication-total", "Successful re-authentications."),
    NOT_RENEWED("failed-reauthentication-total", "Failed re-authentications."),
    EXPIRED(
        "expired-connections-killed-count",
        "Connections closed because their SASL session expired.");

    private final Family family;

    End(String name, String help) {
      this.family = ConnectionGauges.family(Kind.COUNTER, name, help, "listener");
    }
  }

  private static final Family ALL_EXPIRED =
      Family.gauge(
          "kafka.network",
          "SocketServer",
          "ExpiredConnectionsKilledCount",
          "Connections closed because their SASL session expired, on all listeners.");

  private final Map<String, Map<End, LongAdder>> byListener = new ConcurrentHashMap<>();

  void add(String listener, End end) {
    byListener.computeIfAbsent(listener, missing -> zeros()).get(end).increment();
  }

  private static Map<End, LongAdder> zeros() {
    Map<End, LongAdder> counts = new EnumMap<>(End.class);
    for (End end : End.values()) {
      counts.put(end, new LongAdder());
    }
    return counts;
  }

  @Override
  public void read(Samples samples) {
    samples.add(
        ALL_EXPIRED,
        byListener.values().stream().mapToLong(counts -> counts.get(End.EXPIRED).sum()).sum());
    byListener.forEach(
        (listener, counts) ->
            counts.forEach((end, count) -> samples.add(end.family, count.sum(), listener)));
  }
}
