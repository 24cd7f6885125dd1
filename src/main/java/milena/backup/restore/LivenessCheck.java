package milena.backup.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import milena.common.config.BrokerConfig;
import milena.common.config.QuorumConfig;
import milena.common.config.QuorumConfig.Address;
import milena.tiering.core.upkeep.NodeRecord;
import milena.tiering.runtime.upkeep.ClusterDirectory;

/**
 * Looks for evidence that the cluster that owns the remote storage is still running. The age of its
 * last upload is no evidence: a cluster that has just died has recent uploads, too.
 */
public final class LivenessCheck {
  private static final int CONNECT_TIMEOUT_MS = 2_000;

  /** A proxy without a backend accepts a connection, and closes it within this time. */
  private static final int HOLD_MS = 500;

  private static final long WATCH_MS = 3_000;

  private LivenessCheck() {}

  /**
   * Describes the first evidence found; empty if there is none. It takes a few seconds.
   *
   * @param node the node that is being restored, and is not running
   */
  public static Optional<String> find(StoredCluster stored, BrokerConfig node) throws IOException {
    Set<String> before = keys(stored.directory());
    long watchEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WATCH_MS);
    Optional<Address> running = firstResponding(addresses(stored, node));
    if (running.isPresent()) {
      return Optional.of("a node responds at " + running.get());
    }
    try {
      TimeUnit.NANOSECONDS.sleep(watchEndNanos - System.nanoTime());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("it was interrupted");
    }
    Set<String> added = new TreeSet<>(keys(stored.directory()));
    added.removeAll(before);
    return added.stream().findFirst().map(key -> "the object " + key + " has just been uploaded");
  }

  /** The first of these addresses at which a server accepts and keeps a connection. */
  public static Optional<Address> firstResponding(List<Address> addresses) throws IOException {
    int first =
        ParallelCalls.map(addresses, each -> each.port() > 0 && responses(each)).indexOf(true);
    return first < 0 ? Optional.empty() : Optional.of(addresses.get(first));
  }

  /** Nodes that use other storage don't count, so a drill can restore a copy. */
  private static List<Address> addresses(StoredCluster stored, BrokerConfig node)
      throws IOException {
    Set<Address> all = new LinkedHashSet<>();
    for (NodeRecord record : stored.nodes(stored.owner().number()).values()) {
      if (record.store().equals(node.tier().store().orElseThrow().toString())) {
        all.addAll(record.addresses());
      }
    }
    node.quorum().voters().stream().map(QuorumConfig.Voter::address).forEach(all::add);
    all.addAll(node.quorum().bootstrap());
    return List.copyOf(all);
  }

  /** Sends nothing, so it needs no credentials. */
  private static boolean responses(Address address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
      socket.setSoTimeout(HOLD_MS);
      try {
        return socket.getInputStream().read() >= 0;
      } catch (SocketTimeoutException staysOpen) {
        return true;
      }
    } catch (IOException e) {
      return false;
    }
  }

  private static Set<String> keys(ClusterDirectory cluster) throws IOException {
    List<String> directories = new ArrayList<>(List.of(cluster.metadata()));
    StoredCluster.partitions(cluster).forEach(each -> directories.add(cluster.of(each)));
    List<List<String>> names = ParallelCalls.map(directories, cluster.objects()::list);
    Set<String> keys = new HashSet<>();
    for (int i = 0; i < directories.size(); i++) {
      for (String name : names.get(i)) {
        keys.add(directories.get(i) + name);
      }
    }
    return keys;
  }
}
