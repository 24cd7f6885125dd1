package milena.kafka.server;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Counts how logins end, by listener. Thread-safe. */
final class LoginCounters implements Metrics.Source {
  /** An end of a login. */
  enum End {
    LOGGED_IN("successful-authentication-total", "Clients that have logged in."),
    REFUSED("failed-authentication-total", "Logins that were refused."),
    RENEWED("successful-reauthentication-total", "Logins that were renewed."),
    NOT_RENEWED("failed-reauthentication-total", "Renewals of logins that were refused."),
    EXPIRED("expired-connections-killed-count", "Connections closed since their login expired.");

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
          "Connections closed since their login expired, on all listeners.");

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
