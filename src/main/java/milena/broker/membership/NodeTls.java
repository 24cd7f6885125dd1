package milena.broker.membership;

import akka.remote.artery.tcp.SSLEngineProvider;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import scala.Option;

/**
 * Provides TLS for the remoting of an application that joins the Akka cluster, and accepts only
 * nodes as peers.
 *
 * @param accepting must ask for a certificate
 */
public record NodeTls(Engines accepting, Engines connecting, NodeCertificates certificates)
    implements SSLEngineProvider {
  /** Makes the engine for one connection. */
  @FunctionalInterface
  public interface Engines {
    SSLEngine create(String host, int port);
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
        certificates.rejection(session, List.of()).<Throwable>map(SSLException::new).orElse(null));
  }
}
