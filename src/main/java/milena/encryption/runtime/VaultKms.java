package milena.encryption.runtime;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import milena.common.FileErrors;

/**
 * Calls the transit engine of Vault or OpenBao. A wrapped key is Vault's ciphertext, optionally
 * preceded by the name of its wrapping key and a space.
 *
 * @param server scheme, host and port
 * @param mount the engine's path
 * @param key the wrapping key of ciphertexts that name none
 * @param tokenFile empty for the variable {@code VAULT_TOKEN}
 */
record VaultKms(String server, String mount, String key, Optional<Path> tokenFile) implements Kms {
  private static final Pattern ADDRESS =
      Pattern.compile("(https?://[\\w.:\\[\\]-]+)/([\\w./-]+)/([\\w.-]+)");

  private static final String KEY_NAME = "\\w[\\w.-]*";
  private static final Pattern OWN_KEY = Pattern.compile("(" + KEY_NAME + ")\\s+(\\S+)");
  private static final Pattern VERSION = Pattern.compile("(?:\\S+\\s+)?vault:(v\\d{1,9}):");

  static VaultKms of(String address, Optional<Path> tokenFile) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw new KeyFailure("write vault:https://HOST:8200/transit/KEY");
    }
    return new VaultKms(parts.group(1), parts.group(2), parts.group(3), tokenFile);
  }

  /** The version of the wrapping key, such as {@code v2}; empty unless Vault wrapped the line. */
  static Optional<String> versionOf(KeyLine line) {
    Matcher version = VERSION.matcher(line.text());
    return line.kind() == KeyLine.Kind.WRAPPED && version.lookingAt()
        ? Optional.of(version.group(1))
        : Optional.empty();
  }

  @Override
  public byte[] unwrap(String name, String wrapped) {
    return KeyLine.secret(transit("decrypt", wrapped, "plaintext"), "Vault");
  }

  /**
   * @param wrappingKey empty for {@link #key}
   */
  String wrap(String base64, Optional<String> wrappingKey) {
    if (!wrappingKey.orElse("none").matches(KEY_NAME)) {
      throw new KeyFailure("a wrapping key's name has letters, digits, '.', '_' and '-'");
    }
    String path = String.join("/", mount, "encrypt", wrappingKey.orElse(key));
    return wrappingKey.map(name -> name + " ").orElse("")
        + call(path, Map.of("plaintext", base64)).path("data").path("ciphertext").asText("");
  }

  /** Wraps a key with the newest version of its wrapping key. The key doesn't leave Vault. */
  String rewrap(String wrapped) {
    Matcher own = OWN_KEY.matcher(wrapped);
    return (own.matches() ? own.group(1) + " " : "") + transit("rewrap", wrapped, "ciphertext");
  }

  private String transit(String operation, String wrapped, String responseField) {
    Matcher own = OWN_KEY.matcher(wrapped);
    boolean hasOwn = own.matches();
    String path = String.join("/", mount, operation, hasOwn ? own.group(1) : key);
    JsonNode response = call(path, Map.of("ciphertext", hasOwn ? own.group(2) : wrapped));
    return response.path("data").path(responseField).asText("");
  }

  /** Looks the token up, and renews it once a third of its TTL has passed. */
  VaultToken renewToken() {
    JsonNode found = call("auth/token/lookup-self", Map.of()).path("data");
    long grantedMs = 1000 * found.path("creation_ttl").asLong();
    // In its last second, a token has the TTL of one that never expires.
    long leftMs = grantedMs == 0 ? 0 : Math.max(1, 1000 * found.path("ttl").asLong());
    VaultToken token = new VaultToken(leftMs, grantedMs);
    if (!token.needsRenewal() || !found.path("renewable").asBoolean()) {
      return token;
    }
    JsonNode renewed = call("auth/token/renew-self", Map.of("increment", grantedMs / 1000 + "s"));
    return new VaultToken(
        Math.max(1, 1000 * renewed.path("auth").path("lease_duration").asLong()), grantedMs);
  }

  /** A GET without fields, or else a POST. */
  private JsonNode call(String path, Map<String, String> fields) {
    String address = server + "/v1/" + path;
    ObjectMapper json = new ObjectMapper();
    try {
      return json.readTree(
          send(address, fields.isEmpty() ? new byte[0] : json.writeValueAsBytes(fields)));
    } catch (JacksonException e) {
      throw new KeyFailure("the response of " + address + " is not JSON");
    } catch (SSLException e) {
      throw new KeyFailure(
          "TLS with " + server + " has failed: the JVM must trust its certificate");
    } catch (IOException e) {
      throw new KeyFailure(server + " does not respond (" + e.getClass().getSimpleName() + ")");
    }
  }

  private byte[] send(String address, byte[] body) throws IOException {
    HttpURLConnection call = (HttpURLConnection) URI.create(address).toURL().openConnection();
    try {
      call.setConnectTimeout(TIMEOUT_MS);
      call.setReadTimeout(TIMEOUT_MS);
      call.setInstanceFollowRedirects(false); // the token goes to no other server
      call.setRequestProperty("X-Vault-Token", token());
      if (body.length > 0) {
        call.setRequestProperty("Content-Type", "application/json");
        call.setDoOutput(true);
        try (OutputStream out = call.getOutputStream()) {
          out.write(body);
        }
      }
      int status = call.getResponseCode();
      if (status != HttpURLConnection.HTTP_OK) {
        throw new KeyFailure(address + " responds with status " + status + meaning(status));
      }
      try (InputStream in = call.getInputStream()) {
        return in.readNBytes(RESPONSE_BYTES_MAX);
      }
    } finally {
      call.disconnect();
    }
  }

  private static String meaning(int status) {
    return switch (status) {
      case 307 -> " (this is a standby: name the active server or a load balancer)";
      case 400 -> " (the wrapping key is another one, or its version is disabled)";
      case 403 -> " (the token has expired or may not do this)";
      case 503 -> " (Vault is sealed)";
      default -> "";
    };
  }

  private String token() {
    try {
      String token =
          tokenFile.isPresent()
              ? KeyFile.text(tokenFile.get())
              : System.getenv().getOrDefault("VAULT_TOKEN", "");
      if (!token.strip().matches("\\p{Graph}+")) {
        throw new KeyFailure(
            "there is no token in " + tokenFile.map(Path::toString).orElse("VAULT_TOKEN"));
      }
      return token.strip();
    } catch (IOException e) {
      throw new KeyFailure(tokenFile.get() + " can't be read: " + FileErrors.reason(e));
    }
  }
}
