package milena.http;

import io.netty.channel.Channel;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the server's connections. Beyond the limit, the one that has been unused for longest is
 * closed, so that health checks always get in. Used on the server's event loop only.
 */
final class OpenConnections {
  static final int LIMIT = 256;

  /** The least recently used first. */
  private final Set<Channel> channels = new LinkedHashSet<>();

  /** A client has connected or sent a request. */
  void used(Channel channel) {
    channels.remove(channel);
    channels.add(channel);
    if (channels.size() > LIMIT) {
      Iterator<Channel> oldest = channels.iterator();
      Channel unused = oldest.next();
      oldest.remove();
      unused.close();
    }
  }

  void closed(Channel channel) {
    channels.remove(channel);
  }

  void close() {
    List.copyOf(channels).forEach(Channel::close);
  }
}
