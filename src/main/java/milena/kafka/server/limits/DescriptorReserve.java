package milena.kafka.server.limits;

import io.netty.channel.Channel;
import io.netty.channel.unix.UnixChannel;
import milena.common.FileDescriptors;

/**
 * Keeps the highest file descriptors from incoming connections, so that a client's connection leak
 * cannot stop the node from opening segments or connecting to other nodes.
 *
 * <p>The kernel always assigns the lowest free descriptor. A new connection's number thus shows
 * that all lower ones are in use, and nothing needs counting. Only epoll reveals that number.
 */
public final class DescriptorReserve {
  private static final long MAX_RESERVED = 2_048;

  private final int divisor;

  /** Zero until the limit is known. */
  private volatile long firstReserved;

  private DescriptorReserve(int divisor) {
    this.divisor = divisor;
  }

  /** Clients leave an eighth of the limit. */
  public static DescriptorReserve forClients() {
    return new DescriptorReserve(1);
  }

  /** Other nodes may use half of what clients leave. */
  public static DescriptorReserve forNodes() {
    return new DescriptorReserve(2);
  }

  /** Whether a new connection has received a reserved descriptor. */
  public boolean isUsedBy(Channel connection) {
    if (!(connection instanceof UnixChannel unix) || unix.fd().intValue() < firstReserved) {
      return false;
    }
    // An operator may have raised the limit of the running process.
    FileDescriptors.limit()
        .ifPresent(limit -> firstReserved = limit - Math.min(limit / 8, MAX_RESERVED) / divisor);
    return firstReserved > 0 && unix.fd().intValue() >= firstReserved;
  }
}
