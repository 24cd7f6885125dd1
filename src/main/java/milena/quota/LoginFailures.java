package milena.quota;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * Slows down password guessing. An address with many failed authentications must wait before its
 * next attempt is checked, so that right and wrong passwords take equally long. The delay is at
 * most {@link #DELAY_MAX_MS}, since legitimate clients may share the address. Times are
 * milliseconds of a monotonic clock. Thread-safe.
 */
public final class LoginFailures {
  public static final long DELAY_MAX_MS = 2_000;

  /** Failures without a delay: people mistype, and programs restart with an old password. */
  static final int FREE = 20;

  /** An address waits longer by this with each further failure. */
  private static final long STEP_MS = 50;

  /** One failure is forgotten in this time. */
  static final long FORGET_MS = 1_000;

  /** The owner of an IPv6 address usually controls the whole network with this prefix. */
  private static final int IPV6_NETWORK_BYTES = 8;

  private final Counters<InetAddress, Failures> byAddress = Counters.ofAddresses(Failures::new);

  /** How long the next authentication from this address must wait. */
  public long delayMs(InetAddress address, long nowMs) {
    return byAddress.find(network(address), nowMs).delayMs(nowMs);
  }

  /** Counts a failed authentication. */
  public void add(InetAddress address, long nowMs) {
    byAddress.find(network(address), nowMs).add(nowMs);
  }

  private static InetAddress network(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (bytes.length <= IPV6_NETWORK_BYTES) {
      return address;
    }
    Arrays.fill(bytes, IPV6_NETWORK_BYTES, bytes.length, (byte) 0);
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e); // only for another number of bytes
    }
  }

  /** The failures of one address that are not forgotten yet. */
  private static final class Failures {
    private static final long MAX = FREE + DELAY_MAX_MS / STEP_MS;

    private long count;
    private long sinceMs;

    synchronized long delayMs(long nowMs) {
      forget(nowMs);
      return Math.max(0, count - FREE) * STEP_MS;
    }

    synchronized void add(long nowMs) {
      forget(nowMs);
      count = Math.min(MAX, count + 1);
    }

    private void forget(long nowMs) {
      long forgotten = (nowMs - sinceMs) / FORGET_MS;
      if (forgotten >= count) {
        count = 0;
        sinceMs = nowMs;
      } else {
        count -= forgotten;
        sinceMs += forgotten * FORGET_MS;
      }
    }
  }
}
