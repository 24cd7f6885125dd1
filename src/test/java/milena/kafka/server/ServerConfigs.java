package milena.kafka.server;

import java.util.List;
import milena.common.config.NetworkConfig.Sockets;
import milena.common.config.ThrottleConfig.Windows;
import milena.kafka.server.ServerConfig.Limits;
import milena.kafka.server.ServerConfig.Listener;
import milena.kafka.server.ServerConfig.RequestBounds;

/** Settings of a test's server: Kafka's defaults, except for what the test names. */
public final class ServerConfigs {
  private final List<Listener> listeners;
  private int ioThreads = 3;
  private RequestBounds requests = new RequestBounds(100 << 20, 256L << 20, 64);
  private Limits limits = Limits.NONE;
  private Windows quotaWindows = new Windows(11, 1);
  private long idleMs = 600_000;

  ServerConfigs(List<Listener> listeners) {
    this.listeners = listeners;
  }

  public static ServerConfig of(List<Listener> listeners) {
    return new ServerConfigs(listeners).build();
  }

  ServerConfigs ioThreads(int count) {
    ioThreads = count;
    return this;
  }

  ServerConfigs requests(int maxBytes, long queuedMaxBytes, int perConnection) {
    requests = new RequestBounds(maxBytes, queuedMaxBytes, perConnection);
    return this;
  }

  ServerConfigs limits(Limits most) {
    limits = most;
    return this;
  }

  ServerConfigs quotaWindows(Windows windows) {
    quotaWindows = windows;
    return this;
  }

  ServerConfigs idleMs(long ms) {
    idleMs = ms;
    return this;
  }

  ServerConfig build() {
    return new ServerConfig(
        listeners, ioThreads, requests, limits, quotaWindows, new Sockets(-1, -1, 50, idleMs));
  }
}
