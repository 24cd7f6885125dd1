package milena.broker.membership;

import akka.remote.artery.tcp.SSLEngineProvider;
import java.util.Collection;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import scala.Option;

/** Encrypts the remoting of a program that is a member, and accepts nodes only. */
public final class NodeTls implements SSLEngineProvider {
  /** Makes the engine for one connection. */
  @FunctionalInterface
  public interface Engines {
    SSLEngine create(String host, int port);
  }

  private final Engines accepting;
  private final Engines connecting;
  private final NodeCertificates certificates;

  /**
   * @param accepting must ask for a certificate
   * @see NodeCertificates#NodeCertificates
   */
  public NodeTls(
      Engines accepting,
      Engines connecting,
      Collection<String> controllers,
      Set<String> superUsers,
      String subjectRules) {
    this.accepting = accepting;
    this.connecting = connecting;
    this.certificates = new NodeCertificates(controllers, superUsers, subjectRules);
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return accepting.create(hostname, port);
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return connecting.create(hostname, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return verify(session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return verify(session);
  }

  private Option<Throwable> verify(SSLSession session) {
    return Option.apply(
        certificates.refusal(session).<Throwable>map(SSLException::new).orElse(null));
  }
}
