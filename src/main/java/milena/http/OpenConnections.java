package milena.http;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import milena.kafka.server.limits.DescriptorReserve;

/**
 * Tracks the server's connections. Beyond the limit, the one that has been unused for longest is
 * closed, so that health checks always get in. Thread-safe.
 */
final class OpenConnections {
  private static final int LIMIT_WITHOUT_DESCRIPTORS = 8;

  private final DescriptorReserve reserve = DescriptorReserve.forClients();
  private final int limit;

  /** The least recently used first. */
  private final Set<Channel> channels = new LinkedHashSet<>();

  OpenConnections(int limit) {
    this.limit = limit;
  }

  void opened(Channel channel) {
    add(channel).ifPresent(Channel::close);
    channel.closeFuture().addListener(closed -> remove(channel));
  }

  /** A client has sent a request. */
  synchronized void used(Channel channel) {
    if (channels.remove(channel)) {
      channels.add(channel);
    }
  }

  /** Returns the connection that must make room, if any. */
  private synchronized Optional<Channel> add(Channel channel) {
    channels.add(channel);
    if (channels.size() <= (reserve.isUsedBy(channel) ? LIMIT_WITHOUT_DESCRIPTORS : limit)) {
      return Optional.empty();
    }
    Channel unused = channels.iterator().next();
    channels.remove(unused);
    return Optional.of(unused);
  }

  private synchronized void remove(Channel channel) {
    channels.remove(channel);
  }

  synchronized void close() {
    List.copyOf(channels).forEach(Channel::close);
  }
}
