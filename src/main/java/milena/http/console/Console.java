package milena.http.console;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.access.Requester;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.http.HttpHandler;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.http.Proxies;
import milena.http.login.Gate;
import milena.http.login.Rejection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the web console's static files and its JSON API below {@code /api/}. The user has the same
 * permissions as with any Kafka client.
 */
public final class Console implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Console.class);
  private static final String API = "/api/";
  private static final String LOGIN = API + "login";
  private static final String LOGOUT = API + "logout";
  private static final String SESSION = API + "session";
  private static final String LIVE = "live/";
  private static final int THREADS = 8;

  /** The maximum number of requests that wait for a thread. Further requests are rejected. */
  private static final int WAITING_MAX = 500;

  private static final long PAGE_MS = 400;

  /** The start page asks about every partition and group, and may stay open all day. */
  private static final long START_PAGE_MS = 2_000;

  /** SCRAM hashes the whole password in each of its thousands of rounds. */
  private static final int LOGIN_BYTES_MAX = 2048;

  /** Browsers share cookies among the ports of a host, which may have several nodes. */
  private final String cookieName;

  private final ConsoleApi api;
  private final Function<Requester, ClusterAccess> access;
  private final Gate gate;
  private final Executor threads =
      Threads.pool(THREADS, WAITING_MAX, ThreadFactories.lowPriority("milena-console"));

  /**
   * @param self this broker's id
   * @param mayWrite whether anything may be changed
   * @param everything the cluster without limits, for what all users share
   * @param access the cluster as one user may see it
   * @param featurePages by their paths after {@code /api/}
   */
  public Console(
      int self,
      boolean mayWrite,
      ClusterAccess everything,
      Function<Requester, ClusterAccess> access,
      Gate gate,
      Map<String, ConsolePage> featurePages) {
    this.cookieName = "milena-session-" + self;
    this.api =
        new ConsoleApi(
            self,
            everything,
            mayWrite,
            featurePages,
            threads,
            System::currentTimeMillis,
            System::nanoTime);
    this.access = access;
    this.gate = gate;
  }

  @Override
  public Stream<String> paths() {
    return Stream.concat(
        Stream.of(LOGIN, LOGOUT, SESSION),
        api.routes().flatMap(route -> Stream.of(API + route, API + LIVE + route)));
  }

  @Override
  public CompletionStage<HttpReply> respond(HttpRequest request) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(this::route)
        .exceptionally(failure -> failed(request.path(), failure));
  }

  private CompletionStage<HttpReply> route(HttpRequest request) {
    String path = request.path();
    String host = request.headers().get(HttpHeaderNames.HOST);
    // Behind a proxy that isn't listed, the browser would come back over plain HTTP forever.
    boolean isForwarded = request.headers().contains(Proxies.HEADER) || request.peer().isProxy();
    if (path.equals("/") && gate.lacksTls(request) && host != null && !isForwarded) {
      return CompletableFuture.completedFuture(
          HttpReply.text(307, "This console needs https.")
              .with("Location", "https://" + host + "/"));
    }
    gate.requireTls(request);
    gate.requireKnownHost(request);
    if (!path.startsWith(API)) {
      // The login form needs the files. Without a form, the first page says what is missing.
      CompletionStage<?> admitted =
          hasLoginForm() ? CompletableFuture.completedFuture(null) : user(request);
      return admitted.thenApplyAsync(any -> ConsoleFiles.respond(request), threads);
    }
    if (request.method().equals("POST")) {
      requireOwnPage(request);
    } else if (!request.method().equals("GET")) {
      throw new HttpFailure(405, "The console accepts only GET and POST.");
    }
    return switch (path) {
      case LOGIN -> login(request);
      case LOGOUT -> CompletableFuture.completedFuture(logout(request));
      case SESSION -> session(request);
      default ->
          path.startsWith(API + LIVE)
              ? user(request).thenApply(any -> live(request))
              : user(request).thenApplyAsync(user -> respondToApi(request, user), threads);
    };
  }

  private boolean hasLoginForm() {
    return gate.policy().passwords().isPresent();
  }

  private CompletableFuture<Requester> user(HttpRequest request) {
    return gate.admit(request, token(request));
  }

  private HttpReply respondToApi(HttpRequest request, Requester user) {
    String route = request.path().substring(API.length());
    ClusterAccess cluster = access.apply(user);
    return json(
        request.method().equals("POST")
            ? api.write(cluster, route, query(request), request.body())
            : api.read(cluster, route, query(request)));
  }

  private static HttpReply failed(String path, Throwable failure) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    if (cause instanceof HttpFailure known) {
      return rejected(known);
    } else if (cause instanceof Rejection rejection) {
      return path.startsWith(API)
          ? rejected(new HttpFailure(rejection.status(), rejection.getMessage()))
          : HttpReply.text(rejection.status(), rejection.getMessage());
    } else if (cause instanceof RejectedExecutionException) {
      return rejected(new HttpFailure(503, "The console is overloaded. Retry shortly."));
    }
    LOG.warn("The console failed to serve {}", path, cause);
    return rejected(new HttpFailure(500, "The console has failed. The node's log says why."));
  }

  /**
   * Fails unless a page of this console sends the request: another page could use the cookie, or
   * the way to a port that only this machine reaches.
   */
  private static void requireOwnPage(HttpRequest request) {
    String origin = request.headers().get(HttpHeaderNames.ORIGIN, "");
    String forwarded = request.headers().get("X-Forwarded-Host");
    String host = forwarded == null ? request.headers().get(HttpHeaderNames.HOST, "") : forwarded;
    if (host.isEmpty() || !host.equalsIgnoreCase(authority(origin))) {
      throw new HttpFailure(
          403,
          "Changes come only from the console's own page. A proxy must name its host and port in"
              + " X-Forwarded-Host.");
    }
  }

  private static String authority(String origin) {
    try {
      return URI.create(origin).getRawAuthority();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private CompletionStage<HttpReply> session(HttpRequest request) {
    boolean hasCookie = !token(request).isEmpty();
    return user(request)
        .handle(
            (user, failure) -> {
              if (failure != null && !(hasLoginForm() && isUnauthenticated(failure))) {
                return failed(SESSION, failure);
              }
              boolean isNamed = user != null && !user.principal().equals(KafkaPrincipal.ANONYMOUS);
              Map<String, Object> session = new LinkedHashMap<>();
              session.put("login", hasLoginForm() && (user == null || hasCookie));
              session.put("user", isNamed ? user.principal().getName() : null);
              session.put("write", api.mayWrite());
              return json(session);
            });
  }

  private static boolean isUnauthenticated(Throwable failure) {
    return Errors.maybeUnwrapException(failure) instanceof Rejection it && it.status() == 401;
  }

  /** Runs on the event loop, and rejects there whatever needs no hashing. */
  private CompletionStage<HttpReply> login(HttpRequest request) {
    if (!hasLoginForm() || !request.method().equals("POST")) {
      throw HttpFailure.notFound("This login");
    }
    if (request.body().length > LOGIN_BYTES_MAX) {
      throw new HttpFailure(403, "The user or the password is too long: the console takes 2 KiB.");
    }
    var requested = ConsoleApi.json(request.body());
    String user = requested.path("user").asText();
    String password = requested.path("password").asText();
    return gate.logIn(request, user, password)
        .thenApply(
            token ->
                token == null
                    ? rejected(new HttpFailure(403, "The user or the password is wrong."))
                    : json(Map.of("user", user)).with("Set-Cookie", cookie(token, "")));
  }

  private HttpReply logout(HttpRequest request) {
    if (request.method().equals("POST")) {
      gate.logOut(token(request));
    }
    return json(Map.of()).with("Set-Cookie", cookie("", "; Max-Age=0"));
  }

  private String cookie(String token, String more) {
    // The port also serves plain HTTP, over which a browser must not send the session.
    String secure = gate.policy().protection().tls() ? "; Secure" : "";
    return cookieName + "=" + token + "; HttpOnly; SameSite=Strict; Path=/" + secure + more;
  }

  /** Empty without a cookie. */
  private String token(HttpRequest request) {
    String cookies = request.headers().get(HttpHeaderNames.COOKIE);
    if (cookies != null) {
      for (Cookie cookie : ServerCookieDecoder.STRICT.decode(cookies)) {
        if (cookie.name().equals(cookieName)) {
          return cookie.value();
        }
      }
    }
    return "";
  }

  private HttpReply live(HttpRequest request) {
    String route = request.path().substring((API + LIVE).length());
    Query query = query(request);
    Supplier<ClusterAccess> current = () -> access.apply(stillAdmitted(request));
    Supplier<Object> page = () -> api.read(current.get(), route, query);
    Supplier<Object> cluster = new LastSummary(current);
    return HttpReply.events(
        stream -> {
          LiveUpdates live =
              new LiveUpdates(
                  page,
                  cluster,
                  stream,
                  threads,
                  route.equals(ConsoleApi.START) ? START_PAGE_MS : PAGE_MS);
          live.start();
          return live::stop;
        });
  }

  /** Credentials can expire or be revoked while a page is open. Runs on the console's threads. */
  private Requester stillAdmitted(HttpRequest request) {
    try {
      return user(request).join();
    } catch (CompletionException | Rejection e) {
      Throwable cause = Errors.maybeUnwrapException(e);
      throw new HttpFailure(cause instanceof Rejection it ? it.status() : 503, cause.getMessage());
    }
  }

  private static Query query(HttpRequest request) {
    Map<String, String> first = new HashMap<>();
    request.query().forEach((name, values) -> first.put(name, values.get(0)));
    return new Query(first);
  }

  private static HttpReply json(Object response) {
    return HttpReply.json(200, ConsoleApi.json(response)).with("Cache-Control", "no-store");
  }

  private static HttpReply rejected(HttpFailure failure) {
    return HttpReply.json(failure.status(), ConsoleApi.json(failure.body()));
  }
}
