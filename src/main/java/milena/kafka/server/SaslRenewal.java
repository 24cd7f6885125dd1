package milena.kafka.server;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.kafka.authentication.SaslLogin.Answer;
import milena.kafka.authentication.SaslLogin.Finish;
import milena.kafka.authentication.SaslLogin.Refuse;
import milena.kafka.authentication.SaslLogin.Step;
import milena.kafka.authentication.SaslSession;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.LoginCounters.End;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The SASL session of a connection, which its client renews by logging in again (KIP-368).
 *
 * <p>Runs on the connection's event loop.
 */
final class SaslRenewal {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SecureListener listener;
  private final ServerContext server;
  private final Channel channel;
  private final ClientIdentity client;
  private SaslSession session;
  private long begunNanos;

  /** The login under way, or null. */
  private SaslAttempt attempt;

  private boolean hasFailed;

  SaslRenewal(
      SaslSession session,
      SecureListener listener,
      ServerContext server,
      Channel channel,
      ClientIdentity client) {
    this.listener = listener;
    this.server = server;
    this.channel = channel;
    this.client = client;
    begin(session);
  }

  private void begin(SaslSession next) {
    session = next;
    begunNanos = server.nanos().getAsLong();
    attempt = null;
  }

  private long ageNanos() {
    return server.nanos().getAsLong() - begunNanos;
  }

  /** Whether a request of this API may start now; if not, the connection must be closed. */
  boolean admits(ApiKeys api) {
    if (attempt != null) {
      return api == ApiKeys.SASL_AUTHENTICATE;
    }
    return session.lifetimeMs().isEmpty()
        || api == ApiKeys.SASL_HANDSHAKE
        || ageNanos() < TimeUnit.MILLISECONDS.toNanos(session.lifetimeMs().getAsLong());
  }

  /** Whether a login has failed, so that the connection must be closed after its answer. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Begins another login; null if there is no reason for one. */
  CompletionStage<ApiMessage> handshake(SaslHandshakeRequestData request, short version) {
    if (session.lifetimeMs().isEmpty() || ageNanos() < PAUSE_NANOS || version == 0) {
      return null;
    }
    attempt = new SaslAttempt(listener.renewal(session), listener, server, channel, client);
    return take(attempt.login().handshake(request, version));
  }

  /** Goes on with a login; null if none is under way. */
  CompletionStage<ApiMessage> authenticate(byte[] token) {
    return attempt == null ? null : attempt.token(token).thenCompose(this::take);
  }

  private CompletionStage<ApiMessage> take(Step step) {
    if (step instanceof Answer answer) {
      return CompletableFuture.completedFuture(answer.response());
    } else if (step instanceof Finish finish) {
      begin(finish.session());
      server.loginCounters().add(client.listenerName(), End.RENEWED);
      return CompletableFuture.completedFuture(finish.response());
    }
    hasFailed = true;
    server.loginCounters().add(client.listenerName(), End.NOT_RENEWED);
    CompletableFuture<ApiMessage> late = new CompletableFuture<>();
    channel
        .eventLoop()
        .schedule(
            () -> late.complete(((Refuse) step).response()),
            listener.refusalDelayMs(),
            TimeUnit.MILLISECONDS);
    return late;
  }
}
