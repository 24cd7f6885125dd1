package milena.kafka.server;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import milena.access.Requester;
import milena.broker.logging.DecisionLog;
import milena.kafka.api.Connection;
import milena.kafka.server.limits.FailingClients;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Identifies a connection's client to the handlers. Thread-safe. */
final class ClientIdentity implements Connection {
  private final ServerContext server;
  private final Channel channel;
  private final String id;
  private final String listenerName;
  private final int port;

  private volatile Requester requester;

  /** Null unless the client has authenticated with SASL. */
  private volatile SaslRenewal renewal;

  private volatile String softwareName = "";
  private volatile String softwareVersion = "";

  /** The user in the first token of an authentication; null if unknown. */
  private volatile String claimed;

  ClientIdentity(ServerContext server, String listenerName, Channel channel) {
    this.server = server;
    this.channel = channel;
    this.id = server.connectionId(channel);
    this.listenerName = listenerName;
    InetSocketAddress remote =
        channel.remoteAddress() instanceof InetSocketAddress known
            ? known
            : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    this.port = remote.getPort();
    this.requester = Requester.anonymous(remote.getAddress());
  }

  ServerContext server() {
    return server;
  }

  Channel channel() {
    return channel;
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

  /** Returns the authenticated or else the claimed user name; null if unknown. */
  private String user() {
    KafkaPrincipal principal = requester.principal();
    return principal.equals(KafkaPrincipal.ANONYMOUS) ? claimed : principal.getName();
  }

  @Override
  public void denied(String reason) {
    server.failing().addDenial(user(), requester.address(), reason);
  }

  /** Counts a connection that its client's fault has closed, and logs the first of its kind. */
  void closed(String reason) {
    String user = FailingClients.cut(user());
    if (server.failing().add(user, requester.address(), reason)) {
      String of = user == null ? "" : " (user " + user + ")";
      DecisionLog.CLOSED_CONNECTIONS.log("Closed the connection {}: {}{}", id, reason, of);
    }
  }

  void countLogin(LoginCounters.End end) {
    server.loginCounters().add(listenerName, end);
  }

  /** The SASL session; null without SASL. */
  SaslRenewal renewal() {
    return renewal;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public long unsentBytesOfNode() {
    return server.unread().unsentBytes();
  }

  /** Requests that one event wakes are all completed before the first response is written. */
  @Override
  public void willSend(long bytes, CompletionStage<?> responded) {
    server.unread().addUnwritten(bytes);
    responded.whenCompleteAsync(
        (response, failure) -> server.unread().addUnwritten(-bytes), channel.eventLoop());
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
    channel.closeFuture().addListener(done -> action.run());
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return channel.eventLoop();
  }
}
