package milena.kafka.server;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Exposes a server's connections: by listener and event loop, and by the clients' libraries. */
record ConnectionGauges(ServerContext server, Iterable<EventExecutor> eventLoops)
    implements Metrics.Source {
  private static final String GROUP = "kafka.server";
  private static final String TYPE = "socket-server-metrics";
  private static final String PREFIX = "kafka_server_socket_server_metrics_";

  private static final Family OPEN =
      family(
          Kind.GAUGE,
          "connection-count",
          "Open connections; a network processor is an event loop.",
          "listener",
          "networkProcessor");
  private static final Family ACCEPTED =
      family(Kind.COUNTER, "connection-creation-total", "Connections accepted.", "listener");
  private static final Family SOFTWARE =
      Family.attribute(
          Kind.GAUGE,
          PREFIX + "connections_software",
          GROUP,
          TYPE,
          "connections",
          "Open connections by client software.",
          "clientSoftwareName",
          "clientSoftwareVersion",
          "listener");

  /** Clients choose these names; further ones aren't shown. */
  private static final int SOFTWARE_MAX = 100;

  /** A metric of connections, by Kafka's name for it. */
  static Family family(Kind kind, String name, String help, String... labels) {
    return Family.attribute(kind, PREFIX + name.replace('-', '_'), GROUP, TYPE, name, help, labels);
  }

  @Override
  public void read(Samples samples) {
    List<EventExecutor> loops = new ArrayList<>();
    eventLoops.forEach(loops::add);
    Map<String, int[]> open = new TreeMap<>();
    Map<List<String>, Integer> software = new HashMap<>();
    server
        .limits()
        .accepted()
        .forEach(
            (listener, accepted) -> {
              samples.add(ACCEPTED, accepted, listener);
              open.put(listener, new int[loops.size()]);
            });
    for (ClientConnection connection : server.connections().all()) {
      ClientIdentity each = connection.client();
      String listener = each.listenerName();
      open.computeIfAbsent(listener, name -> new int[loops.size()])[
          loops.indexOf(each.eventLoop())]++;
      String name = each.clientSoftwareName();
      List<String> client =
          name.isEmpty()
              ? List.of("unknown", "unknown", listener)
              : List.of(name, each.clientSoftwareVersion(), listener);
      if (software.size() < SOFTWARE_MAX || software.containsKey(client)) {
        software.merge(client, 1, Integer::sum);
      }
    }
    open.forEach(
        (listener, counts) -> {
          for (int i = 0; i < counts.length; i++) {
            samples.add(OPEN, counts[i], listener, Integer.toString(i));
          }
        });
    software.forEach(
        (client, count) -> samples.add(SOFTWARE, count, client.toArray(String[]::new)));
  }
}
