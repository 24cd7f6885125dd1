package milena.schemas.cli;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import milena.cli.client.CommandFailure;
import milena.cli.client.UsageError;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Opens connections to a registry, with the TLS settings and credentials of a Kafka client's
 * properties. The settings have the names that Confluent's serializers use.
 */
final class RegistryConnector {
  private static final String PREFIX = "schema.registry.";

  private final Map<String, String> settings = new HashMap<>();
  private final String url;
  private final int timeoutMs;
  private final Optional<String> authorization;

  /** Null without TLS. Connections are only reused if they come from the same factory. */
  private final SSLSocketFactory tlsSockets;

  RegistryConnector(String address, Properties client, int timeoutSeconds) {
    for (String name : client.stringPropertyNames()) {
      String plain = name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
      settings.put(plain, client.getProperty(PREFIX + plain, client.getProperty(name)));
    }
    // Every node of a registry serves all requests, so the first URL of a list is enough.
    URI uri = parse(address.split(",\\s*http", 2)[0]);
    // URI.getHost and getUserInfo fail on host names with underscores, which containers have.
    String authority = uri.getAuthority();
    int at = authority.lastIndexOf('@');
    url =
        uri.getScheme()
            + "://"
            + authority.substring(at + 1)
            + uri.getRawPath().replaceAll("/+$", "");
    timeoutMs = timeoutSeconds * 1000;
    try {
      authorization =
          at < 0 ? configuredAuthorization() : Optional.of(basic(authority.substring(0, at)));
      tlsSockets = uri.getScheme().equals("https") ? tlsSockets() : null;
    } catch (KafkaException | IllegalArgumentException e) {
      throw new CommandFailure(
          "The client settings for %s can't be used: %s".formatted(url, e.getMessage()));
    }
  }

  /** Returns the URL without credentials, for messages. */
  String url() {
    return url;
  }

  int timeoutMs() {
    return timeoutMs;
  }

  HttpURLConnection open(String path) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url + path).toURL().openConnection();
    connection.setConnectTimeout(timeoutMs);
    connection.setReadTimeout(timeoutMs);
    // A redirect would turn a POST into a GET, and could take the credentials elsewhere.
    connection.setInstanceFollowRedirects(false);
    authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tlsSockets);
      if ("".equals(settings.get("ssl.endpoint.identification.algorithm"))) {
        secure.setHostnameVerifier((host, session) -> true);
      }
    }
    return connection;
  }

  private static URI parse(String address) {
    try {
      URI uri = new URI(address.contains("://") ? address : "http://" + address);
      if (uri.toString().matches("https?://[^/?#]+[^?#]*") && uri.getPort() <= 65_535) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // The exception's message would show the password.
    }
    throw new UsageError(
        "A registry's URL must have the form http[s]://[USER:PASSWORD@]HOST:PORT.");
  }

  private Optional<String> configuredAuthorization() {
    if (settings.containsKey("bearer.auth.token")) {
      return Optional.of("Bearer " + settings.get("bearer.auth.token").strip());
    }
    if ("SASL_INHERIT".equals(settings.get("basic.auth.credentials.source"))) {
      Map<String, Object> sasl = new ConfigDef().withClientSaslSupport().parse(settings);
      Map<String, ?> login =
          JaasContext.loadClientContext(sasl).configurationEntries().get(0).getOptions();
      return Optional.of(basic(login.get("username") + ":" + login.get("password")));
    }
    return Optional.ofNullable(settings.get("basic.auth.user.info")).map(RegistryConnector::basic);
  }

  private static String basic(String userAndPassword) {
    return "Basic "
        + Base64.getEncoder().encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8));
  }

  private SSLSocketFactory tlsSockets() {
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
      return factory.sslContext().getSocketFactory();
    }
  }
}
