package milena.kafka.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import milena.access.Requester;
import milena.kafka.api.Connection;
import milena.kafka.server.limits.FailingClients;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** A connection's client, as handlers see it. Thread-safe. */
final class ClientIdentity implements Connection {
  private final String id;
  private final String listenerName;
  private final int port;
  private final EventLoop eventLoop;
  private final ChannelFuture closed;
  private final FailingClients failing;
  private volatile Requester requester;

  /** Null unless the client has logged in with SASL. */
  private volatile SaslRenewal renewal;

  private volatile String softwareName = "";
  private volatile String softwareVersion = "";

  /** The user in the first token of a login; null if unknown. */
  private volatile String claimed;

  ClientIdentity(ServerContext server, String listenerName, Channel channel) {
    this.id = server.connectionId(channel);
    this.failing = server.failing();
    this.listenerName = listenerName;
    InetSocketAddress remote =
        channel.remoteAddress() instanceof InetSocketAddress known
            ? known
            : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    this.port = remote.getPort();
    this.requester = Requester.anonymous(remote.getAddress());
    this.eventLoop = channel.eventLoop();
    this.closed = channel.closeFuture();
  }

  /**
   * The client has proved who it is.
   *
   * @param session null without SASL
   */
  void identified(KafkaPrincipal principal, SecurityProtocol protocol, SaslRenewal session) {
    requester = new Requester(principal, requester.address(), protocol);
    renewal = session;
  }

  void claims(String user) {
    claimed = user;
  }

  /** Who the client is, or else claims to be; null if unknown. */
  String user() {
    KafkaPrincipal principal = requester.principal();
    return principal.equals(KafkaPrincipal.ANONYMOUS) ? claimed : principal.getName();
  }

  @Override
  public void denied(String reason) {
    failing.addDenial(user(), requester.address(), reason);
  }

  /** The SASL session; null without SASL. */
  SaslRenewal renewal() {
    return renewal;
  }

  /** The SASL session of a connection; null without SASL. */
  static SaslRenewal renewal(Connection connection) {
    return connection instanceof ClientIdentity client ? client.renewal : null;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public String listenerName() {
    return listenerName;
  }

  @Override
  public int clientPort() {
    return port;
  }

  @Override
  public Requester requester() {
    return requester;
  }

  @Override
  public String clientSoftwareName() {
    return softwareName;
  }

  @Override
  public String clientSoftwareVersion() {
    return softwareVersion;
  }

  @Override
  public void clientSoftware(String name, String version) {
    softwareName = name;
    softwareVersion = version;
  }

  @Override
  public void onClose(Runnable action) {
    closed.addListener(done -> action.run());
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return eventLoop;
  }
}
