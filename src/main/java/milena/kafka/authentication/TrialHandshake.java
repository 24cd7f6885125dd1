package milena.kafka.authentication;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Holds the result of a TLS handshake between two engines in memory.
 *
 * @param failure why one side rejected the other; empty after success
 * @param clientSubject empty unless the server has accepted a certificate of the client
 */
public record TrialHandshake(Optional<String> failure, Optional<String> clientSubject) {
  /** Runs the handshake on this thread, and releases both engines. */
  public static TrialHandshake between(SSLEngine client, SSLEngine server) {
    SslHandler accepting = new SslHandler(server);
    SslHandler connecting = new SslHandler(client);
    EmbeddedChannel ofServer = new EmbeddedChannel(accepting);
    EmbeddedChannel ofClient = new EmbeddedChannel(connecting);
    try {
      while (!ofClient.outboundMessages().isEmpty()) {
        deliver(ofClient, ofServer);
        deliver(ofServer, ofClient);
      }
      for (SslHandler side : List.of(connecting, accepting)) {
        if (!side.handshakeFuture().isSuccess()) {
          throw new DecoderException("the handshake didn't finish", side.handshakeFuture().cause());
        }
      }
      return new TrialHandshake(Optional.empty(), peerSubject(server));
    } catch (DecoderException e) {
      return new TrialHandshake(Optional.of(SecurityValues.reason(e)), Optional.empty());
    } finally {
      for (EmbeddedChannel channel : List.of(ofClient, ofServer)) {
        channel.pipeline().close();
        channel.runPendingTasks();
        channel.releaseOutbound();
      }
    }
  }

  private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  private static Optional<String> peerSubject(SSLEngine engine) {
    try {
      return Optional.of(engine.getSession().getPeerPrincipal().getName());
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }
}
