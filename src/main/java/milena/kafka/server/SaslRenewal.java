package milena.kafka.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.kafka.authentication.SaslLogin.Finish;
import milena.kafka.authentication.SaslLogin.Reject;
import milena.kafka.authentication.SaslLogin.Response;
import milena.kafka.authentication.SaslLogin.Step;
import milena.kafka.authentication.SaslSession;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.LoginCounters.End;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Tracks a connection's SASL session, which the client renews by re-authenticating (KIP-368).
 *
 * <p>Runs on the connection's event loop.
 */
final class SaslRenewal {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SecureListener listener;

  private final ClientIdentity client;
  private SaslSession session;
  private long begunNanos;

  /** The authentication under way, or null. */
  private SaslAttempt attempt;

  private boolean hasFailed;

  SaslRenewal(SaslSession session, SecureListener listener, ClientIdentity client) {

    this.listener = listener;

    this.client = client;
    begin(session);
  }

  private void begin(SaslSession next) {
    session = next;
    begunNanos = client.server().nanos().getAsLong();
    attempt = null;
  }

  private long ageNanos() {
    return client.server().nanos().getAsLong() - begunNanos;
  }

  /** Whether a request of this API may start now; if not, the connection must be closed. */
  boolean admits(ApiKeys api) {
    if (isUnderWay()) {
      return api == ApiKeys.SASL_AUTHENTICATE;
    }
    return session.lifetimeMs().isEmpty()
        || api == ApiKeys.SASL_HANDSHAKE
        || ageNanos() < TimeUnit.MILLISECONDS.toNanos(session.lifetimeMs().getAsLong());
  }

  /**
   * Whether an authentication has failed, so that the connection must be closed after its response.
   */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Whether there is a reason for another authentication, with a handshake of this version. */
  boolean mayBegin(short version) {
    return session.lifetimeMs().isPresent() && ageNanos() >= PAUSE_NANOS && version > 0;
  }

  boolean isUnderWay() {
    return attempt != null;
  }

  /** Starts a re-authentication. */
  CompletionStage<ApiMessage> handshake(SaslHandshakeRequestData request, short version) {
    attempt = new SaslAttempt(listener.renewal(session), listener, client);
    return take(attempt.login().handshake(request, version));
  }

  /** Continues the re-authentication in progress. */
  CompletionStage<ApiMessage> authenticate(byte[] token) {
    return attempt.token(token).thenCompose(this::take);
  }

  private CompletionStage<ApiMessage> take(Step step) {
    if (step instanceof Response response) {
      return CompletableFuture.completedFuture(response.response());
    } else if (step instanceof Finish finish) {
      begin(finish.session());
      client.countLogin(End.RENEWED);
      return CompletableFuture.completedFuture(finish.response());
    }
    hasFailed = true;
    client.countLogin(End.NOT_RENEWED);
    CompletableFuture<ApiMessage> late = new CompletableFuture<>();
    client
        .eventLoop()
        .schedule(
            () -> late.complete(((Reject) step).response()),
            listener.rejectionDelayMs(),
            TimeUnit.MILLISECONDS);
    return late;
  }
}
