package milena.kafka.interbroker;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import milena.kafka.authentication.BrokerLogin;
import milena.kafka.authentication.InterBrokerSecurity;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Authenticates a connection to another broker with SASL, and re-authenticates before the session
 * expires. It serves one request at a time, and runs the SASL steps on threads that may block.
 */
final class ConnectionLogin {
  private static final short HANDSHAKE_VERSION = 1;
  private static final short AUTHENTICATE_VERSION = 2;

  /** The fraction of a SASL session's lifetime after which it is renewed. */
  private static final double RENEWAL = 0.85;

  /** Sends one request of the authentication. */
  interface Sender {
    CompletionStage<ApiMessage> send(ApiMessage request, short version);
  }

  private final InterBrokerSecurity security;
  private final String host;
  private final Executor blocking;
  private final Sender sender;
  private final LongSupplier nanos;
  private boolean isLoggedIn;

  /** Negative if the session doesn't expire. */
  private long lifetimeNanos;

  private long sinceNanos;

  ConnectionLogin(
      InterBrokerSecurity security,
      String host,
      Executor blocking,
      Sender sender,
      LongSupplier nanos) {
    this.security = security;
    this.host = host;
    this.blocking = blocking;
    this.sender = sender;
    this.nanos = nanos;
  }

  /** Completes when other requests may be sent; fails if the broker rejects the authentication. */
  CompletionStage<Void> ready() {
    boolean isFresh =
        isLoggedIn && (lifetimeNanos < 0 || nanos.getAsLong() - sinceNanos < lifetimeNanos);
    return isFresh
        ? CompletableFuture.completedFuture(null)
        : mayBlock(() -> security.login(host)).thenCompose(this::begin);
  }

  private <T> CompletionStage<T> mayBlock(Callable<T> step) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      blocking.execute(
          () -> {
            try {
              result.complete(step.call());
            } catch (Exception e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(e); // the node is stopping
    }
    return result;
  }

  private CompletionStage<Void> begin(BrokerLogin login) {
    return sender
        .send(new SaslHandshakeRequestData().setMechanism(login.mechanism()), HANDSHAKE_VERSION)
        .thenCompose(
            response -> {
              check(((SaslHandshakeResponseData) response).errorCode(), null);
              return mayBlock(login::first);
            })
        .thenCompose(message -> authenticate(login, message));
  }

  private CompletionStage<Void> authenticate(BrokerLogin login, byte[] message) {
    return sender
        .send(new SaslAuthenticateRequestData().setAuthBytes(message), AUTHENTICATE_VERSION)
        .thenCompose(response -> next(login, (SaslAuthenticateResponseData) response));
  }

  private CompletionStage<Void> next(BrokerLogin login, SaslAuthenticateResponseData response) {
    check(response.errorCode(), response.errorMessage());
    return mayBlock(() -> login.respond(response.authBytes()))
        .thenCompose(
            message -> {
              if (message != null) {
                return authenticate(login, message);
              }
              finish(response.sessionLifetimeMs());
              return CompletableFuture.completedFuture(null);
            });
  }

  private void finish(long lifetimeMs) {
    isLoggedIn = true;
    sinceNanos = nanos.getAsLong();
    lifetimeNanos =
        lifetimeMs > 0 ? (long) (RENEWAL * TimeUnit.MILLISECONDS.toNanos(lifetimeMs)) : -1;
  }

  private static void check(short errorCode, String message) {
    Errors error = Errors.forCode(errorCode);
    if (error != Errors.NONE) {
      throw error.exception(message == null ? error.message() : message);
    }
  }
}
