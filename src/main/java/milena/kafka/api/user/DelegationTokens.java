package milena.kafka.api.user;

import akka.actor.typed.ActorRef;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.access.TokenPasswords;
import milena.broker.controller.Controller;
import milena.broker.controller.SecurityCommands.Altered;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.RequestContext;
import milena.metadata.DelegationToken;
import milena.metadata.ImageSource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Reads and changes delegation tokens for the handlers. Forbidden operations fail with Kafka's
 * exceptions.
 *
 * @param passwords empty if the cluster has no delegation tokens
 * @param blocking looks for passwords among all tokens
 */
record DelegationTokens(
    Optional<TokenPasswords> passwords,
    ImageSource images,
    ImageWaits waits,
    ControllerClient controller,
    Executor blocking) {

  /** The tokens by id, also expired ones. */
  Map<String, DelegationToken> all() {
    return images.current().security().tokens();
  }

  /** Fails unless this client may create, change and see tokens. */
  TokenPasswords require(RequestContext context) {
    KafkaPrincipal principal = context.principal();
    if (context.securityProtocol() == SecurityProtocol.PLAINTEXT
        || principal.equals(KafkaPrincipal.ANONYMOUS)
        || principal.tokenAuthenticated()) {
      throw Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.exception();
    }
    return passwords.orElseThrow(Errors.DELEGATION_TOKEN_AUTH_DISABLED::exception);
  }

  static long later(long nowMs, long periodMs) {
    return periodMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + periodMs;
  }

  /** Completes when this node has applied the change, so that the client can rely on it here. */
  CompletionStage<?> change(
      String id,
      Predicate<DelegationToken> done,
      Function<ActorRef<Altered>, Controller.Command> command) {
    return controller
        .ask(ControllerClient.TIMEOUT_MS, command)
        .thenCompose(
            reply -> {
              reply.outcome(0).requireOk();
              return waits.until(
                  image -> done.test(image.security().tokens().get(id)),
                  ControllerClient.TIMEOUT_MS);
            });
  }
}
