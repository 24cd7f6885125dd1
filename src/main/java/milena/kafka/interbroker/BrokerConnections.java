package milena.kafka.interbroker;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import milena.broker.fetcher.FetcherConnection;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.kafka.authentication.InterBrokerSecurity;
import milena.kafka.server.EventLoops;
import milena.metadata.BrokerImage.Endpoint;

/** Opens a node's connections to other brokers, which have event loops of their own. */
public final class BrokerConnections implements FetcherConnection.Dialer, AutoCloseable {
  /** Followers' appends run on these loops as well. */
  private static final int LOOPS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  /**
   * Threads that compute keys for TLS, or wait for DNS or for authentication services such as a
   * Kerberos server.
   */
  private static final int LOGIN_THREADS = 4;

  private final int brokerId;
  private final int connectTimeoutMs;
  private final int timeoutMs;
  private final int receiveBufferBytes;
  private final Supplier<InterBrokerSecurity> security;
  private final ThreadPoolExecutor logins;
  private final NameLookups names;
  private final Set<Endpoint> pending = ConcurrentHashMap.newKeySet();

  /** Created for the first connection: a single broker has none. */
  private EventLoopGroup group;

  private boolean isClosed;

  /**
   * @param connectTimeoutMs the longest wait for a connection
   * @param timeoutMs the longest wait for a response ({@code replica.socket.timeout.ms})
   * @param receiveBufferBytes the system's default if not positive
   * @param security secures connections; gives null if they need none
   */
  public BrokerConnections(
      int brokerId,
      int connectTimeoutMs,
      int timeoutMs,
      int receiveBufferBytes,
      Supplier<InterBrokerSecurity> security) {
    this.security = security;
    this.brokerId = brokerId;
    this.connectTimeoutMs = connectTimeoutMs;
    this.timeoutMs = timeoutMs;
    this.receiveBufferBytes = receiveBufferBytes;
    // Each connection has one step at a time, which bounds those that wait.
    this.logins =
        Threads.pool(
            LOGIN_THREADS, Integer.MAX_VALUE, ThreadFactories.numbered("milena-link-login"));
    this.names = new NameLookups(logins);
  }

  private synchronized EventLoopGroup group() {
    if (isClosed) {
      throw new RejectedExecutionException("This node is stopping");
    }
    if (group == null) {
      group = EventLoops.group(LOOPS, "milena-link");
    }
    return group;
  }

  @Override
  public FetcherConnection dial(Endpoint endpoint) {
    return connect(endpoint);
  }

  int brokerId() {
    return brokerId;
  }

  /** The client id of this broker's requests, unless they have one of their own. */
  String clientId() {
    return "broker-" + brokerId;
  }

  BrokerConnection connect(Endpoint endpoint) {
    return connect(endpoint, clientId());
  }

  BrokerConnection connect(Endpoint endpoint, String clientId) {
    Bootstrap bootstrap = bootstrap(group(), connectTimeoutMs).resolver(names);
    if (receiveBufferBytes > 0) {
      bootstrap.option(ChannelOption.SO_RCVBUF, receiveBufferBytes);
    }
    BrokerConnection connection =
        new BrokerConnection(bootstrap, endpoint, clientId, timeoutMs, security.get(), logins);
    connection.ifNoResponse(() -> pending.add(endpoint));
    return connection;
  }

  /** The socket settings of every connection to another node. */
  static Bootstrap bootstrap(EventLoopGroup loops, int connectTimeoutMs) {
    return new Bootstrap()
        .group(loops)
        .channel(EventLoops.channel())
        .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMs);
  }

  /** Where connections have ended without a response since the last call. */
  Set<Endpoint> takePending() {
    Set<Endpoint> taken = Set.copyOf(pending);
    pending.removeAll(taken);
    return taken;
  }

  /** The event loops. They run tasks between their work on connections. */
  public Iterable<? extends Executor> eventLoops() {
    return group();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    logins.shutdownNow();
    if (group == null) {
      return;
    }
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }

  Duration responseTimeout() {
    return Duration.ofMillis(timeoutMs);
  }
}
