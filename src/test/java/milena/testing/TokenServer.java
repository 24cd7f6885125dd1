package milena.testing;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jose4j.jwk.JsonWebKey.OutputControlLevel;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/** Issues signed tokens on loopback, as a company's login service does. */
public final class TokenServer implements AutoCloseable {
  public static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
  public static final String AUDIENCE = "kafka";
  public static final String ISSUER = "login-service";

  /** RSA keys are slow to generate, so all servers start with the same. */
  private static final RsaJsonWebKey FIRST_KEY = newKey("first");

  private final HttpServer server;
  private volatile RsaJsonWebKey key = FIRST_KEY;

  public TokenServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    serve("/keys", this::keys);
    serve(
        "/token",
        () ->
            "{\"token_type\":\"Bearer\",\"expires_in\":3600,\"access_token\":\"%s\"}"
                .formatted(token("ann", 3600)));
    server.start();
    System.setProperty(ALLOWED_URLS, keysUrl() + "," + tokenUrl());
  }

  private void serve(String path, Supplier<String> response) {
    server.createContext(
        path,
        exchange -> {
          byte[] json = response.get().getBytes(StandardCharsets.UTF_8);
          exchange.getRequestBody().readAllBytes();
          exchange.getResponseHeaders().add("Content-Type", "application/json");
          exchange.sendResponseHeaders(200, json.length);
          exchange.getResponseBody().write(json);
          exchange.close();
        });
  }

  public static RsaJsonWebKey newKey(String id) {
    try {
      RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
      key.setKeyId(id);
      return key;
    } catch (JoseException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Signs with another key from now on. */
  public void rotate(String id) {
    key = newKey(id);
  }

  /** The public keys, as a file would hold them. */
  public String keys() {
    return new JsonWebKeySet(key).toJson(OutputControlLevel.PUBLIC_ONLY);
  }

  public String token(String user, int lifetimeS) {
    return token(user, lifetimeS, key);
  }

  /** A valid token for another application, as an ID token is. */
  public String tokenFor(String audience, String user) {
    return token(audience, user, 600, key);
  }

  public static String token(String user, int lifetimeS, RsaJsonWebKey key) {
    return token(AUDIENCE, user, lifetimeS, key);
  }

  private static String token(String audience, String user, int lifetimeS, RsaJsonWebKey key) {
    JwtClaims claims = new JwtClaims();
    claims.setSubject(user);
    claims.setAudience(audience);
    claims.setIssuer(ISSUER);
    claims.setIssuedAtToNow();
    claims.setExpirationTimeMinutesInTheFuture(lifetimeS / 60f);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(key.getPrivateKey());
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new IllegalStateException(e);
    }
  }

  public String keysUrl() {
    return url("/keys");
  }

  public String tokenUrl() {
    return url("/token");
  }

  private String url(String path) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + path;
  }

  @Override
  public void close() {
    server.stop(0);
    System.clearProperty(ALLOWED_URLS);
  }
}
