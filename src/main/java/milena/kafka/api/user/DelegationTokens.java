package milena.kafka.api.user;

import akka.actor.typed.ActorRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.access.TokenPasswords;
import milena.broker.controller.Controller;
import milena.broker.controller.SecurityCommands.Altered;
import milena.broker.controller.SecurityCommands.CreateToken;
import milena.broker.controller.SecurityCommands.EndToken;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.TokenPermissions;
import milena.metadata.DelegationToken;
import milena.metadata.ImageSource;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/**
 * Handles CreateDelegationToken, DescribeDelegationToken, RenewDelegationToken and
 * ExpireDelegationToken. Forbidden operations fail with Kafka's exceptions.
 *
 * @param passwords empty if the cluster has no delegation tokens
 * @param blocking looks for passwords among all tokens
 */
record DelegationTokens(
    BrokerConfig.Tokens config,
    Optional<TokenPasswords> passwords,
    ImageSource images,
    ImageWaits waits,
    ControllerClient controller,
    Executor blocking) {
  /** Creates a token. Only this API and {@link #describe} return a token's HMAC. */
  CompletionStage<CreateDelegationTokenResponseData> create(
      RequestContext context, CreateDelegationTokenRequestData request) {
    TokenPasswords passwords = require(context);
    KafkaPrincipal owner = requireUser(TokenPermissions.owner(context, request));
    List<String> renewers = new ArrayList<>();
    for (CreatableRenewers renewer : request.renewers()) {
      renewers.add(
          requireUser(new KafkaPrincipal(renewer.principalType(), renewer.principalName()))
              .toString());
    }
    long nowMs = System.currentTimeMillis();
    long lifetimeMs =
        request.maxLifetimeMs() > 0
            ? Math.min(config.maxLifetimeMs(), request.maxLifetimeMs())
            : config.maxLifetimeMs();
    long maxMs = later(nowMs, lifetimeMs);
    DelegationToken token =
        new DelegationToken(
            Uuid.randomUuid().toString(),
            owner.toString(),
            context.principal().toString(),
            renewers,
            nowMs,
            Math.min(maxMs, later(nowMs, config.renewalMs())),
            maxMs);
    return change(token.id(), token::equals, replyTo -> new CreateToken(token, replyTo))
        .thenApply(
            done ->
                CreateDelegationTokenResponse.prepareResponse(
                        context.apiVersion(),
                        0,
                        Errors.NONE,
                        owner,
                        context.principal(),
                        token.issuedMs(),
                        token.expiryMs(),
                        token.maxMs(),
                        token.id(),
                        ByteBuffer.wrap(passwords.of(token.id())))
                    .data());
  }

  /** Logins with a token always name a user. */
  private static KafkaPrincipal requireUser(KafkaPrincipal principal) {
    if (!KafkaPrincipal.USER_TYPE.equals(principal.getPrincipalType())) {
      throw Errors.INVALID_PRINCIPAL_TYPE.exception();
    }
    return principal;
  }

  /** Lists the unexpired tokens with their HMACs. */
  CompletionStage<DescribeDelegationTokenResponseData> describe(
      RequestContext context, DescribeDelegationTokenRequestData request) {
    TokenPasswords passwords = require(context);
    Collection<KafkaPrincipal> owners =
        request.owners() == null
            ? null
            : request.owners().stream()
                .map(owner -> new KafkaPrincipal(owner.principalType(), owner.principalName()))
                .toList();
    long nowMs = System.currentTimeMillis();
    return CompletableFuture.supplyAsync(
        () ->
            new DescribeDelegationTokenResponse(
                    context.apiVersion(),
                    0,
                    Errors.NONE,
                    all().values().stream()
                        .filter(token -> !token.isExpired(nowMs))
                        .map(DelegationTokens::information)
                        .filter(
                            token ->
                                owners == null || owners.stream().anyMatch(token::ownerOrRenewer))
                        .map(token -> withPassword(token, passwords))
                        .toList())
                .data(),
        blocking);
  }

  private static TokenInformation information(DelegationToken token) {
    List<KafkaPrincipal> renewers =
        token.renewers().stream().map(DelegationToken::principal).toList();
    return new TokenInformation(
        token.id(),
        DelegationToken.principal(token.owner()),
        DelegationToken.principal(token.requester()),
        renewers,
        token.issuedMs(),
        token.maxMs(),
        token.expiryMs());
  }

  private static org.apache.kafka.common.security.token.delegation.DelegationToken withPassword(
      TokenInformation token, TokenPasswords passwords) {
    return new org.apache.kafka.common.security.token.delegation.DelegationToken(
        token, passwords.of(token.tokenId()));
  }

  /** Renews a token, but not beyond its maximum lifetime. */
  CompletionStage<RenewDelegationTokenResponseData> renew(
      RequestContext context, RenewDelegationTokenRequestData request) {
    long periodMs =
        request.renewPeriodMs() > 0
            ? Math.min(config.renewalMs(), request.renewPeriodMs())
            : config.renewalMs();
    return end(context, request.hmac(), periodMs)
        .thenApply(new RenewDelegationTokenResponseData()::setExpiryTimestampMs);
  }

  /** Expires a token immediately or after a period. */
  CompletionStage<ExpireDelegationTokenResponseData> expire(
      RequestContext context, ExpireDelegationTokenRequestData request) {
    return end(context, request.hmac(), request.expiryTimePeriodMs())
        .thenApply(new ExpireDelegationTokenResponseData()::setExpiryTimestampMs);
  }

  /**
   * Changes when a token ends.
   *
   * @param periodMs from now; negative to remove the token
   * @return the time at which it ends
   */
  private CompletionStage<Long> end(RequestContext context, byte[] password, long periodMs) {
    TokenPasswords derived = require(context);
    return CompletableFuture.supplyAsync(() -> derived.find(all().keySet(), password), blocking)
        .thenCompose(id -> end(context, id.map(all()::get).orElse(null), periodMs));
  }

  private CompletionStage<Long> end(RequestContext context, DelegationToken token, long periodMs) {
    long nowMs = System.currentTimeMillis();
    if (token == null) {
      throw Errors.DELEGATION_TOKEN_NOT_FOUND.exception();
    } else if (!token.isManagedBy(context.principal().toString())) {
      throw Errors.DELEGATION_TOKEN_OWNER_MISMATCH.exception();
    } else if (periodMs < 0) {
      return change(token.id(), now -> now == null, replyTo -> new EndToken(token.id(), 0, replyTo))
          .thenApply(done -> nowMs);
    } else if (token.isExpired(nowMs)) {
      throw Errors.DELEGATION_TOKEN_EXPIRED.exception();
    }
    long expiryMs = Math.min(token.maxMs(), later(nowMs, periodMs));
    return change(
            token.id(),
            now -> now == null || now.expiryMs() == expiryMs,
            replyTo -> new EndToken(token.id(), expiryMs, replyTo))
        .thenApply(done -> expiryMs);
  }

  /** The tokens by id, also expired ones. */
  Map<String, DelegationToken> all() {
    return images.current().security().tokens();
  }

  /** Fails unless this client may create, change and see tokens. */
  private TokenPasswords require(RequestContext context) {
    KafkaPrincipal principal = context.principal();
    if (context.securityProtocol() == SecurityProtocol.PLAINTEXT
        || principal.equals(KafkaPrincipal.ANONYMOUS)
        || principal.tokenAuthenticated()) {
      throw Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.exception();
    }
    return passwords.orElseThrow(Errors.DELEGATION_TOKEN_AUTH_DISABLED::exception);
  }

  private static long later(long nowMs, long periodMs) {
    return periodMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + periodMs;
  }

  /** Completes when this node has applied the change, so that the client can rely on it here. */
  private CompletionStage<?> change(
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
