package milena.http.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import milena.access.Requester;
import milena.common.ClientText;
import milena.common.config.ListenerSecurity;
import milena.common.config.Protection;
import milena.http.HostNames;
import milena.http.HttpRequest;
import milena.http.Proxies;
import milena.http.login.Credentials.Password;
import milena.kafka.authentication.SecureListener;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides who may use an HTTP port of a broker, by the {@link PortPolicy} of its current listeners.
 * Methods and results fail with a {@link Rejection}, and results also as those of {@link
 * LoginQueue} do. Thread-safe.
 */
public final class Gate {
  private static final Logger LOG = LoggerFactory.getLogger("milena.http");
  private static final String FORWARDED_PROTOCOL = "X-Forwarded-Proto";
  private static final int CACHED_MAX = 10_000;
  private static final int SESSIONS_MAX = 1_000;

  private final String service;
  private final Optional<String> securedAs;
  private final BrokerListeners listeners;
  private final LoginQueue queue = new LoginQueue();

  /** The credentials that requests carry, by their salted hash. */
  private final Sessions cached = new Sessions(CACHED_MAX, System::nanoTime, queue);

  /** The users who have logged in, by a random token. */
  private final Sessions sessions = new Sessions(SESSIONS_MAX, System::nanoTime, queue);

  private final SecureRandom random = new SecureRandom();
  private final String salt = randomToken();

  /**
   * @param service names the port in reports of failed authentications
   * @param securedAs the one listener that counts; empty for all
   */
  public Gate(String service, Optional<String> securedAs, BrokerListeners listeners) {
    this.service = service;
    this.securedAs = securedAs;
    this.listeners = listeners;
  }

  public PortPolicy policy() {
    return currentPolicy().orElseThrow(() -> closed(securedAs.orElse("")));
  }

  private Optional<PortPolicy> currentPolicy() {
    return PortPolicy.of(listeners.config(), securedAs);
  }

  public boolean isSecured() {
    return !currentPolicy().map(PortPolicy::protection).equals(Optional.of(Protection.NONE));
  }

  /** The scheme of the port's URL. */
  public String scheme() {
    return currentPolicy().flatMap(PortPolicy::tls).isPresent() ? "https" : "http";
  }

  /** A sentence for the log, on the listeners that secure the port. */
  public String describe() {
    return currentPolicy()
        .map(PortPolicy::describe)
        .orElseGet(() -> closed(securedAs.orElse("")).getMessage());
  }

  /** Adds TLS to a connection that begins a handshake, if the port has a certificate. */
  public void addTls(Channel channel) {
    Optional<PortPolicy> policy = currentPolicy();
    policy
        .flatMap(PortPolicy::tls)
        .map(each -> listeners.security(each.listener()))
        .ifPresent(
            security -> {
              listeners.encrypt(channel, security);
              SSLEngine engine = channel.pipeline().get(SslHandler.class).engine();
              if (engine.getNeedClientAuth() && policy.get().waivesCertificate()) {
                engine.setWantClientAuth(true);
              }
            });
  }

  /** Whether a request has arrived without the TLS that the port demands. */
  public boolean lacksTls(HttpRequest request) {
    String protocol = request.headers().get(FORWARDED_PROTOCOL, "https").split(",", -1)[0].strip();
    boolean isTerminated = request.peer().isProxy() && protocol.equalsIgnoreCase("https");
    return policy().protection().tls() && request.peer().tls().isEmpty() && !isTerminated;
  }

  /** Rejects a request that lacks TLS, before anything reads its credentials. */
  public void requireTls(HttpRequest request) {
    if (lacksTls(request)) {
      throw new Rejection(
          403,
          "The Kafka listeners use TLS, so this port needs https. A proxy that terminates TLS must"
              + " be listed in %s, and must not send '%s: http'."
                  .formatted(Proxies.SETTING, FORWARDED_PROTOCOL));
    }
  }

  /**
   * Rejects a request that another site may have sent through a browser. With TLS or
   * authentication, that site gets nothing anyway.
   */
  public void requireKnownHost(HttpRequest request) {
    if (!policy().protection().authentication()
        && request.peer().tls().isEmpty()
        && !request.peer().foreignHost().map(listeners::isAdvertised).orElse(true)) {
      throw new Rejection(421, HostNames.REJECTION);
    }
  }

  /** Returns the user of a request, who is anonymous only if no listener authenticates. */
  public CompletableFuture<Requester> admit(HttpRequest request) {
    try {
      requireTls(request);
      // On other interfaces, Prometheus and load balancers come by any name.
      if (request.peer().onLoopback()) {
        requireKnownHost(request);
      }
      PortPolicy policy = policy();
      CompletableFuture<Requester> user =
          policy.protection().authentication()
              ? authenticate(policy, request)
              : identify(policy.listener(), request);
      return user.thenApply(found -> required(found, policy));
    } catch (Rejection e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns the user of a session if it is valid, and otherwise that of the request. */
  public CompletableFuture<Requester> admit(HttpRequest request, String session) {
    Optional<ListenerSecurity> passwords = usable(policy().passwords(), request);
    if (lacksTls(request) || passwords.isEmpty()) {
      return admit(request);
    }
    open(passwords.get()); // a stopping node is unavailable, which is no reason for a new login
    // ACLs may name hosts, and a browser takes its cookie along to other networks.
    InetAddress from = request.peer().client();
    return sessions
        .find(session)
        .thenCompose(
            user ->
                user == null
                    ? admit(request)
                    : CompletableFuture.completedFuture(
                        new Requester(user.principal(), from, user.protocol())));
  }

  /** Returns the token of a new session; null if the password is wrong. */
  public CompletableFuture<String> logIn(HttpRequest request, String user, String password) {
    requireTls(request);
    PortPolicy policy = policy();
    ListenerSecurity listener =
        usable(policy.passwords(), request).orElseThrow(() -> new Rejection(401, policy.advice()));
    String token = randomToken();
    return checkPassword(sessions, token, listener, new Password(user, password), request)
        .thenApply(accepted -> accepted == null ? null : token);
  }

  public void logOut(String session) {
    sessions.end(session);
  }

  private static Requester required(Requester user, PortPolicy policy) {
    if (user == null) {
      throw new Rejection(401, policy.advice());
    }
    return user;
  }

  private CompletableFuture<Requester> authenticate(PortPolicy policy, HttpRequest request) {
    return usable(policy.tokens(), request)
        .flatMap(by -> Credentials.token(request).map(token -> checkToken(by, token, request)))
        .or(() -> usable(policy.passwords(), request).flatMap(by -> checkBasic(by, request)))
        .or(
            () ->
                policy
                    .certificates()
                    .filter(any -> Credentials.certificate(request).isPresent())
                    .map(by -> identify(by, request)))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** A SASL listener may need a certificate besides the password or token. */
  private static Optional<ListenerSecurity> usable(
      Optional<ListenerSecurity> listener, HttpRequest request) {
    return listener.filter(
        each -> !each.needsCertificate() || Credentials.certificate(request).isPresent());
  }

  /** Names a client as a listener without SASL does. */
  private CompletableFuture<Requester> identify(ListenerSecurity by, HttpRequest request) {
    InetAddress from = request.peer().client();
    if (!SecureListener.isNeeded(by)) {
      return CompletableFuture.completedFuture(Requester.anonymous(from));
    }
    SecureListener listener = open(by);
    SSLSession tls = tlsOf(by, request);
    return cached.begin(
        key(request, by.listener()),
        () -> List.of(listener),
        () -> {
          try {
            return new Login(
                new Requester(listener.principal(tls, from), from, by.protocol()), 0, true);
          } catch (KafkaException e) {
            report(null, from, "it gets no principal for " + service + ": " + e.getMessage());
            return null;
          }
        });
  }

  private CompletableFuture<Requester> checkToken(
      ListenerSecurity by, String token, HttpRequest request) {
    SecureListener listener = open(by);
    InetAddress from = request.peer().client();
    SSLSession tls = tlsOf(by, request);
    return cached.begin(
        key(request, by.listener(), token),
        () -> List.of(listener),
        () -> {
          Login login = TokenLogin.check(listener, token, from, tls);
          if (login == null) {
            report(null, from, "its token for " + service + " " + TokenLogin.whyInvalid(by, token));
          }
          return login;
        });
  }

  private Optional<CompletableFuture<Requester>> checkBasic(
      ListenerSecurity by, HttpRequest request) {
    return Credentials.password(request)
        .map(
            given -> {
              String key = key(request, by.listener(), given.user(), given.password());
              return checkPassword(cached, key, by, given, request);
            });
  }

  private CompletableFuture<Requester> checkPassword(
      Sessions into, String key, ListenerSecurity by, Password given, HttpRequest request) {
    SecureListener listener = open(by);
    InetAddress from = request.peer().client();
    SSLSession tls = tlsOf(by, request);
    String user = given.user();
    Supplier<Object> version =
        () -> listeners.security(by.listener()) == listener ? listener.passwords(user) : List.of();
    return into.begin(
        key,
        version,
        () -> {
          Login login = PasswordLogin.check(listener, given, from, tls);
          if (login == null) {
            report(user, from, "its password for " + service + " is wrong");
          }
          return login;
        });
  }

  private void report(String user, InetAddress from, String reason) {
    if (listeners.failures().add(user, from, reason)) {
      LOG.info(
          "The client at {} is rejected: {}.", from.getHostAddress(), ClientText.escaped(reason));
    }
  }

  private SecureListener open(ListenerSecurity listener) {
    return Optional.ofNullable(listeners.security(listener.listener()))
        .orElseThrow(() -> closed(listener.listener()));
  }

  private static Rejection closed(String listener) {
    return new Rejection(
        503,
        "The listener " + listener + ", which secures this port, is closed. Use another node.");
  }

  /** Null unless this listener has made the request's TLS session. */
  private SSLSession tlsOf(ListenerSecurity listener, HttpRequest request) {
    return policy()
        .tls()
        .filter(listener::equals)
        .flatMap(any -> request.peer().tls())
        .orElse(null);
  }

  /** Includes the address, so that guesses from elsewhere can't bypass the queue's delay. */
  private String key(HttpRequest request, String... credentials) {
    StringBuilder text = new StringBuilder(salt).append(Credentials.certificate(request));
    Arrays.stream(credentials).forEach(each -> text.append(each.length()).append(':').append(each));
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.toString().getBytes(UTF_8));
      return HexFormat.of().formatHex(hash) + request.peer().client().getHostAddress();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private String randomToken() {
    byte[] bytes = new byte[24];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
