package milena.kafka.server;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.RecentRate;
import milena.metrics.Samples;

/** Exposes a server's memory, how busy its event loops are, and when its certificates expire. */
final class ServerGauges implements Metrics.Source {
  private static final Family MEMORY_USED =
      socketServer("MemoryPoolUsed", "Bytes held by requests in progress.");
  private static final Family MEMORY_AVAILABLE =
      socketServer("MemoryPoolAvailable", "Bytes still available for requests.");
  private static final Family IDLE =
      socketServer(
          "NetworkProcessorAvgIdlePercent",
          "Fraction of time that the event loops are idle, 0 to 1.");

  private static final Family CERTIFICATE_EXPIRY =
      Family.own(
          Kind.GAUGE,
          "milena_certificate_expiry_timestamp_seconds",
          "When a listener's certificate expires, in seconds since 1970.",
          "listener");

  /** The event loops handle requests, too. */
  private static final Family HANDLERS_IDLE =
      Family.share(
          "kafka.server",
          "KafkaRequestHandlerPool",
          "RequestHandlerAvgIdlePercent",
          "Fraction of time that the event loops, which handle requests, are idle, 0 to 1.");

  private final ServerContext server;
  private final Iterable<EventExecutor> eventLoops;
  private final RecentRate busySeconds;

  ServerGauges(ServerContext server, Iterable<EventExecutor> eventLoops) {
    this.server = server;
    this.eventLoops = eventLoops;
    this.busySeconds = new RecentRate(0, server.nowMs());
  }

  private static Family socketServer(String name, String help) {
    return Family.gauge("kafka.network", "SocketServer", name, help);
  }

  @Override
  public void read(Samples samples) {
    server
        .secured()
        .expiries()
        .forEach(
            (listener, expiry) ->
                samples.add(
                    CERTIFICATE_EXPIRY,
                    TimeUnit.MILLISECONDS.toSeconds(expiry.getTime()),
                    listener));
    long used = server.budget().takenBytes();
    samples.add(MEMORY_USED, used);
    samples.add(MEMORY_AVAILABLE, Math.max(0, server.config().requests().queuedMaxBytes() - used));
    double idle = idleShare();
    samples.add(IDLE, idle);
    samples.add(HANDLERS_IDLE, idle);
  }

  /** An event loop only waits when it has nothing to do, so its CPU time is its work. */
  private double idleShare() {
    int loops = 0;
    long busyNanos = 0;
    for (EventExecutor loop : eventLoops) {
      loops++;
      long thread = ((SingleThreadEventExecutor) loop).threadProperties().id();
      busyNanos += Math.max(0, ManagementFactory.getThreadMXBean().getThreadCpuTime(thread));
    }
    double seconds = (double) busyNanos / TimeUnit.SECONDS.toNanos(1);
    return Math.max(0, 1 - busySeconds.perSecond(seconds, server.nowMs()) / Math.max(1, loops));
  }
}
