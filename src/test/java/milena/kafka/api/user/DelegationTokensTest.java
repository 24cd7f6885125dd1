package milena.kafka.api.user;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import milena.access.Requester;
import milena.access.TokenPasswords;
import milena.broker.controller.Controller;
import milena.broker.controller.DecidingCommand;
import milena.broker.controller.SecurityCommands;
import milena.broker.controller.SecurityCommands.Altered;
import milena.common.Outcome;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageBox;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import milena.kafka.authentication.ListenerSettings;
import milena.kafka.authentication.SaslExchange;
import milena.kafka.authentication.SaslOutcome;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SaslOutcome.Challenge;
import milena.kafka.authentication.SaslOutcome.Rejected;
import milena.kafka.authentication.SecureListener;
import milena.metadata.DelegationToken;
import milena.metadata.SecurityEvent;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.SecurityDecisions;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient.ScramSaslClientFactory;
import org.junit.AfterClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Delegation tokens from their creation to their end, with logins. */
public class DelegationTokensTest extends JUnitSuite {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final long HOUR_MS = 3_600_000;
  private static final BrokerConfig.Tokens CONFIG =
      new BrokerConfig.Tokens(Optional.of(new Password("secret")), 10 * HOUR_MS, HOUR_MS, 1);

  private final ImageBox images = new ImageBox();
  private final DelegationTokens tokens = tokens(CONFIG.secret());
  private final RequestContext ann = sender("ann", SecurityProtocol.SASL_SSL);

  @AfterClass
  public static void stop() {
    KIT.shutdownTestKit();
  }

  private DelegationTokens tokens(Optional<Password> secret) {
    return new DelegationTokens(
        CONFIG,
        secret.flatMap(TokenPasswords::of),
        images,
        new ImageWaits(images),
        new ControllerClient(KIT.spawn(controller()), KIT.scheduler()),
        Runnable::run);
  }

  private Behavior<Controller.Command> controller() {
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof SecurityCommands.CreateToken create) {
            commit(SecurityDecisions.createToken(images.current(), create.token()), create);
          } else if (command instanceof SecurityCommands.EndToken end) {
            commit(SecurityDecisions.endToken(images.current(), end.id(), end.expiryMs()), end);
          }
          return Behaviors.same();
        });
  }

  private void commit(Proposal<Outcome> decision, DecidingCommand<Altered> command) {
    images.apply(decision.events());
    command.replyTo().tell(new Altered(List.of(decision.reply())));
  }

  private static RequestContext sender(String user, SecurityProtocol protocol) {
    return sender(new KafkaPrincipal("User", user), protocol);
  }

  private static RequestContext sender(KafkaPrincipal principal, SecurityProtocol protocol) {
    RequestContext context = RequestContexts.of(ApiKeys.CREATE_DELEGATION_TOKEN, 3);
    return new RequestContext(
        context.connection(),
        new Requester(principal, InetAddress.getLoopbackAddress(), protocol),
        context.api(),
        context.apiVersion(),
        1,
        "test",
        0,
        context.body(),
        context.quota());
  }

  private CreateDelegationTokenResponseData create(RequestContext sender, String... renewers) {
    CreateDelegationTokenRequestData request = new CreateDelegationTokenRequestData();
    for (String renewer : renewers) {
      request
          .renewers()
          .add(new CreatableRenewers().setPrincipalType("User").setPrincipalName(renewer));
    }
    return tokens.create(sender, request).toCompletableFuture().join();
  }

  private CompletionStage<Long> renew(RequestContext sender, byte[] password, long periodMs) {
    return tokens
        .renew(
            sender,
            new RenewDelegationTokenRequestData().setHmac(password).setRenewPeriodMs(periodMs))
        .thenApply(response -> response.expiryTimestampMs());
  }

  private CompletionStage<Long> expire(RequestContext sender, byte[] password, long periodMs) {
    return tokens
        .expire(
            sender,
            new ExpireDelegationTokenRequestData()
                .setHmac(password)
                .setExpiryTimePeriodMs(periodMs))
        .thenApply(response -> response.expiryTimestampMs());
  }

  private List<String> described(String... owners) {
    DescribeDelegationTokenRequestData request = new DescribeDelegationTokenRequestData();
    request.setOwners(
        owners.length == 0
            ? null
            : List.of(owners).stream()
                .map(
                    name ->
                        new DescribeDelegationTokenOwner()
                            .setPrincipalType("User")
                            .setPrincipalName(name))
                .toList());
    return tokens.describe(ann, request).toCompletableFuture().join().tokens().stream()
        .map(DescribedDelegationToken::tokenId)
        .sorted()
        .toList();
  }

  private static Errors error(Supplier<CompletionStage<?>> call) {
    try {
      call.get().toCompletableFuture().join();
      return Errors.NONE;
    } catch (CompletionException e) {
      return Errors.forException(e.getCause());
    } catch (RuntimeException e) {
      return Errors.forException(e);
    }
  }

  @Test
  public void aTokenLivesAsLongAsItIsRenewed() {
    CreateDelegationTokenResponseData token = create(ann, "bob");
    assertEquals(HOUR_MS, token.expiryTimestampMs() - token.issueTimestampMs());
    assertEquals(10 * HOUR_MS, token.maxTimestampMs() - token.issueTimestampMs());
    RequestContext bob = sender("bob", SecurityProtocol.SASL_SSL);
    long soonMs = renew(bob, token.hmac(), 1000).toCompletableFuture().join();
    assertTrue(soonMs < token.expiryTimestampMs());
    long laterMs = renew(ann, token.hmac(), -1).toCompletableFuture().join();
    assertTrue(laterMs >= token.expiryTimestampMs());
    long lastMs = expire(ann, token.hmac(), Long.MAX_VALUE).toCompletableFuture().join();
    assertEquals(token.maxTimestampMs(), lastMs);
  }

  @Test
  public void rejectionsHaveKafkasErrors() {
    byte[] password = create(ann).hmac();
    RequestContext bob = sender("bob", SecurityProtocol.SASL_SSL);
    KafkaPrincipal withToken = new KafkaPrincipal("User", "ann", true);
    for (RequestContext unproven :
        List.of(
            sender("ann", SecurityProtocol.PLAINTEXT),
            sender(KafkaPrincipal.ANONYMOUS, SecurityProtocol.SSL),
            sender(withToken, SecurityProtocol.SASL_SSL))) {
      assertEquals(
          Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, error(() -> renew(unproven, password, 1)));
    }
    assertEquals(
        Errors.DELEGATION_TOKEN_AUTH_DISABLED,
        error(
            () ->
                tokens(Optional.empty())
                    .expire(
                        ann,
                        new ExpireDelegationTokenRequestData()
                            .setHmac(password)
                            .setExpiryTimePeriodMs(1))));
    assertEquals(Errors.DELEGATION_TOKEN_NOT_FOUND, error(() -> renew(ann, new byte[64], 1)));
    assertEquals(Errors.DELEGATION_TOKEN_OWNER_MISMATCH, error(() -> expire(bob, password, -1)));
    assertEquals(
        Errors.INVALID_PRINCIPAL_TYPE,
        error(
            () ->
                tokens.create(
                    ann,
                    new CreateDelegationTokenRequestData()
                        .setOwnerPrincipalType("Group")
                        .setOwnerPrincipalName("all"))));
    expire(ann, password, -1).toCompletableFuture().join();
    assertEquals(Errors.DELEGATION_TOKEN_NOT_FOUND, error(() -> renew(ann, password, 1)));
  }

  @Test
  public void expiredTokensAreOverAtOnceAndRemovedLater() throws Exception {
    images.apply(
        new SecurityEvent.TokenSet(
            new DelegationToken("old", "User:ann", "User:ann", List.of(), 1, 2, 3)));
    byte[] password = tokens.passwords().orElseThrow().of("old");
    assertEquals(Errors.DELEGATION_TOKEN_EXPIRED, error(() -> renew(ann, password, 1)));
    assertEquals(List.of(), described());
    assertTrue(login("old", password) instanceof Rejected);
    String fresh = create(ann).tokenId();
    assertEquals(List.of(fresh), List.copyOf(tokens.all().keySet()));
  }

  @Test
  public void tokensAreListedByOwner() {
    String own = create(ann, "carol").tokenId();
    String other = create(sender("bob", SecurityProtocol.SASL_SSL)).tokenId();
    assertEquals(List.of(own, other).stream().sorted().toList(), described());
    assertEquals(List.of(own), described("carol"));
    assertEquals(List.of(), described("nobody"));
  }

  @Test
  public void aTokenLogsInAsItsOwnerUntilItExpires() throws Exception {
    CreateDelegationTokenResponseData token = create(ann);
    Accepted accepted = (Accepted) login(token.tokenId(), token.hmac());
    assertEquals("User:ann", accepted.principal().toString());
    assertTrue(accepted.principal().tokenAuthenticated());
    assertEquals(token.expiryTimestampMs(), accepted.expiryMs().orElseThrow());
    assertEquals(new Rejected(null), login(token.tokenId(), new byte[64]));
    assertEquals(new Rejected(null), login("unknown", token.hmac()));
    String stored = images.current().security().toString();
    assertFalse(stored, stored.contains(Base64.getEncoder().encodeToString(token.hmac())));
  }

  private SaslOutcome login(String id, byte[] password) throws Exception {
    String mechanism = "SCRAM-SHA-512";
    SecureListener listener =
        new SecureListener(
            new ListenerSettings(null, null)
                .of(
                    "SASL_PLAINTEXT",
                    "sasl.enabled.mechanisms",
                    "PLAIN," + mechanism,
                    "delegation.token.secret.key",
                    "secret"),
            false,
            CompletableFuture.completedFuture(images));
    SaslExchange server = listener.exchange(mechanism, InetAddress.getLoopbackAddress(), null);
    SaslClient client =
        new ScramSaslClientFactory()
            .createSaslClient(
                new String[] {mechanism},
                null,
                "kafka",
                "localhost",
                Map.of(),
                callbacks -> {
                  for (Callback each : callbacks) {
                    if (each instanceof NameCallback name) {
                      name.setName(id);
                    } else if (each instanceof PasswordCallback secret) {
                      secret.setPassword(
                          Base64.getEncoder().encodeToString(password).toCharArray());
                    } else if (each instanceof ScramExtensionsCallback extensions) {
                      extensions.extensions(Map.of("tokenauth", "true"));
                    }
                  }
                });
    Challenge challenge = (Challenge) server.evaluate(client.evaluateChallenge(new byte[0]));
    return server.evaluate(client.evaluateChallenge(challenge.token()));
  }
}
