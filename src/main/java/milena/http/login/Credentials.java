package milena.http.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.security.cert.CertificateEncodingException;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import milena.http.HttpRequest;

/** Reads the credentials that a request carries, without checking them. */
final class Credentials {
  /** Has the access token behind oauth2-proxy, which may put the ID token into Authorization. */
  private static final String FORWARDED_TOKEN = "X-Forwarded-Access-Token";

  /** SCRAM hashes the whole password in each of its thousands of rounds. */
  private static final int BASIC_CHARS_MAX = 2048;

  record Password(String user, String password) {
    @Override
    public String toString() {
      return user;
    }
  }

  private Credentials() {}

  static Optional<String> token(HttpRequest request) {
    return Optional.ofNullable(request.headers().get(FORWARDED_TOKEN))
        .filter(any -> request.peer().isProxy())
        .or(() -> authorization(request, "Bearer"));
  }

  static Optional<Password> password(HttpRequest request) {
    return authorization(request, "Basic")
        .filter(base64 -> base64.length() <= BASIC_CHARS_MAX)
        .map(base64 -> decode(base64).split(":", 2))
        .filter(parts -> parts.length == 2)
        .map(parts -> new Password(parts[0], parts[1]));
  }

  /** The client's certificate in Base64, which the TLS handshake has verified. */
  static Optional<String> certificate(HttpRequest request) {
    return request.peer().tls().flatMap(Credentials::certificate);
  }

  private static Optional<String> certificate(SSLSession tls) {
    try {
      return Optional.of(
          Base64.getEncoder().encodeToString(tls.getPeerCertificates()[0].getEncoded()));
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Optional<String> authorization(HttpRequest request, String scheme) {
    String[] parts = request.headers().get(HttpHeaderNames.AUTHORIZATION, "").split(" ", 2);
    return parts.length == 2 && parts[0].equalsIgnoreCase(scheme)
        ? Optional.of(parts[1].strip())
        : Optional.empty();
  }

  /** Returns an empty text for malformed input. */
  private static String decode(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
