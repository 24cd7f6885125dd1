package milena.node.keys;

import com.fasterxml.jackson.core.JacksonException;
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
 * A key in the transit engine of Vault or OpenBao.
 *
 * @param server scheme, host and port
 * @param mount the engine's path
 * @param tokenFile empty for the variable {@code VAULT_TOKEN}
 */
record VaultKms(String server, String mount, String key, Optional<Path> tokenFile) implements Kms {
  private static final Pattern ADDRESS =
      Pattern.compile("(https?://[\\w.:\\[\\]-]+)/([\\w./-]+)/([\\w.-]+)");

  static VaultKms of(String address, Optional<Path> tokenFile) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw new KeyFailure("write vault:https://HOST:8200/transit/KEY");
    }
    return new VaultKms(parts.group(1), parts.group(2), parts.group(3), tokenFile);
  }

  @Override
  public byte[] unwrap(String name, String wrapped) {
    return KeyLine.secret(post("decrypt", "ciphertext", wrapped, "plaintext"), "Vault");
  }

  String wrap(String base64) {
    return post("encrypt", "plaintext", base64, "ciphertext");
  }

  /** Wraps a key with the newest version of the wrapping key. The key doesn't leave Vault. */
  String rewrap(String wrapped) {
    return post("rewrap", "ciphertext", wrapped, "ciphertext");
  }

  private String post(String operation, String field, String value, String answerField) {
    String address = String.join("/", server, "v1", mount, operation, key);
    ObjectMapper json = new ObjectMapper();
    try {
      byte[] answer = post(address, json.writeValueAsBytes(Map.of(field, value)));
      return json.readTree(answer).path("data").path(answerField).asText("");
    } catch (JacksonException e) {
      throw new KeyFailure("the answer of " + address + " is not JSON");
    } catch (SSLException e) {
      throw new KeyFailure(
          "TLS with " + server + " has failed: the JVM must trust its certificate");
    } catch (IOException e) {
      throw new KeyFailure(server + " does not answer (" + e.getClass().getSimpleName() + ")");
    }
  }

  private byte[] post(String address, byte[] body) throws IOException {
    HttpURLConnection call = (HttpURLConnection) URI.create(address).toURL().openConnection();
    try {
      call.setConnectTimeout(TIMEOUT_MS);
      call.setReadTimeout(TIMEOUT_MS);
      call.setInstanceFollowRedirects(false); // the token goes to no other server
      call.setRequestProperty("X-Vault-Token", token());
      call.setRequestProperty("Content-Type", "application/json");
      call.setDoOutput(true);
      try (OutputStream out = call.getOutputStream()) {
        out.write(body);
      }
      int status = call.getResponseCode();
      if (status != HttpURLConnection.HTTP_OK) {
        throw new KeyFailure(address + " answers with status " + status + meaning(status));
      }
      try (InputStream in = call.getInputStream()) {
        return in.readNBytes(ANSWER_BYTES_MAX);
      }
    } finally {
      call.disconnect();
    }
  }

  private static String meaning(int status) {
    return switch (status) {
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
