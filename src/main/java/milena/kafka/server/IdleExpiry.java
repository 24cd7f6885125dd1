package milena.kafka.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import milena.broker.logging.DecisionLog;

/**
 * Closes a connection without traffic for {@code connections.max.idle.ms}. A client that awaits a
 * response or reads one slowly is not idle.
 *
 * <p>Runs on the connection's event loop.
 */
final class IdleExpiry {

  private static final long CHECK_MS = 5_000;

  private final ServerContext server;
  private final ReadGate gate;
  private final BooleanSupplier busy;
  private long unsentBytes;
  private volatile long lastWrittenNanos;

  /**
   * @param busy whether a request is in progress
   */
  IdleExpiry(ServerContext server, ReadGate gate, BooleanSupplier busy) {
    this.server = server;
    this.gate = gate;
    this.busy = busy;
    this.lastWrittenNanos = server.nanos().getAsLong();
  }

  void hasWritten() {
    lastWrittenNanos = server.nanos().getAsLong();
  }

  /** The time of the last traffic, by the server's clock; any thread. */
  long lastUsedNanos() {
    return Math.max(gate.lastReadNanos(), lastWrittenNanos);
  }

  /** Checks the channel regularly until it closes. */
  void watch(Channel channel) {
    long idleMs = server.config().sockets().maxIdleMs();
    if (idleMs > 0 && channel.isOpen()) {
      channel
          .eventLoop()
          .schedule(() -> check(channel), Math.min(idleMs, CHECK_MS), TimeUnit.MILLISECONDS);
    }
  }

  private void check(Channel channel) {
    noteProgress(channel.unsafe().outboundBuffer());
    long idleNanos = server.nanos().getAsLong() - lastUsedNanos();
    if (!busy.getAsBoolean()
        && TimeUnit.NANOSECONDS.toMillis(idleNanos) >= server.config().sockets().maxIdleMs()) {
      DecisionLog.IDLE_CONNECTIONS.log(
          "Closed the connection from {} to {}: it was idle for connections.max.idle.ms={}.",
          channel.remoteAddress(),
          channel.localAddress(),
          server.config().sockets().maxIdleMs());
      channel.close();
    } else {
      watch(channel);
    }
  }

  private void noteProgress(ChannelOutboundBuffer unsent) {
    long bytes = unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
    if (bytes != unsentBytes) {
      unsentBytes = bytes;
      hasWritten();
    }
  }
}
