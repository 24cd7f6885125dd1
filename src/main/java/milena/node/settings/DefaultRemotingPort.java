package milena.node.settings;

import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Optional;
import milena.common.StartFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the default {@code milena.remote.port} to one broker of a host, and a free port to the
 * others. Akka binds the port seconds later, so a broker holds the UDP port with the same number
 * until its start has ended. Otherwise two brokers that start together would both find it free.
 *
 * @param config the settings to start with
 */
public record DefaultRemotingPort(NodeConfig config, Optional<DatagramSocket> claim)
    implements AutoCloseable {
  static final int PORT = 9493;

  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  public static DefaultRemotingPort claim(NodeConfig config) {
    if (config.broker().isController() || config.local().integer(NodeConfig.REMOTE_PORT) >= 0) {
      return new DefaultRemotingPort(config, Optional.empty());
    }
    Remoting at = config.remoting();
    DatagramSocket claim = null;
    try {
      claim = new DatagramSocket(new InetSocketAddress(at.bindHost(), at.bindPort()));
      at.requireFreePort();
      return new DefaultRemotingPort(config, Optional.of(claim));
    } catch (SocketException | StartFailure inUse) {
      Optional.ofNullable(claim).ifPresent(DatagramSocket::close);
      LOG.info(
          "Port {} is in use, so other nodes will connect to a random port of this one. Behind a firewall, set {}.",
          at.bindPort(),
          NodeConfig.REMOTE_PORT);
      return new DefaultRemotingPort(config.withFreeRemotingPort(), Optional.empty());
    }
  }

  @Override
  public void close() {
    claim.ifPresent(DatagramSocket::close);
  }
}
