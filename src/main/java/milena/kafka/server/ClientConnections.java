package milena.kafka.server;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Tracks a server's connections, including closed ones with requests in progress. Thread-safe. */
final class ClientConnections {
  private final Set<ClientConnection> all = ConcurrentHashMap.newKeySet();

  void add(ClientConnection connection) {
    all.add(connection);
  }

  void remove(ClientConnection connection) {
    all.remove(connection);
  }

  Collection<ClientConnection> all() {
    return Collections.unmodifiableSet(all);
  }

  /**
   * Closes the connections that were idle for longest, to make room for others.
   *
   * @param sparedListener keeps its connections
   */
  void closeLeastRecentlyUsed(int count, String sparedListener) {
    closeLeastRecentlyUsed(
        count, connection -> !connection.client().listenerName().equals(sparedListener));
  }

  void closeLeastRecentlyUsed(int count, Predicate<ClientConnection> mayClose) {
    all.stream()
        .filter(mayClose)
        .filter(ClientConnection::isEvictable)
        .map(connection -> new Use(connection, connection.lastUsedNanos()))
        .sorted(Comparator.comparingLong(Use::lastNanos))
        .limit(count)
        .forEach(use -> use.connection().evict());
  }

  /** Read once for the sort: the connection may be used again meanwhile. */
  private record Use(ClientConnection connection, long lastNanos) {}

  /** Closes the connections of some listeners and drops their requests. */
  void end(Predicate<String> listeners) {
    all.stream()
        .filter(connection -> listeners.test(connection.client().listenerName()))
        .forEach(ClientConnection::end);
  }
}
