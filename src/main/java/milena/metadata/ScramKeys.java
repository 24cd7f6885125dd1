package milena.metadata;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * Holds a user's SCRAM credentials: salt, stored key, server key and iterations. The password can't
 * be recovered from them, but they are secrets too.
 *
 * @param text the stored form, which must never change
 */
public record ScramKeys(String text) {
  private static final Pattern FORMAT =
      Pattern.compile("salt=([^,]*),stored_key=([^,]*),server_key=([^,]*),iterations=(-?\\d+)");

  public static ScramKeys of(ScramCredential credential) {
    return new ScramKeys(
        "salt=%s,stored_key=%s,server_key=%s,iterations=%s"
            .formatted(
                encode(credential.salt()),
                encode(credential.storedKey()),
                encode(credential.serverKey()),
                credential.iterations()));
  }

  public ScramCredential credential() {
    Matcher parts = FORMAT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("The stored SCRAM credentials are malformed");
    }
    Base64.Decoder decoder = Base64.getDecoder();
    return new ScramCredential(
        decoder.decode(parts.group(1)),
        decoder.decode(parts.group(2)),
        decoder.decode(parts.group(3)),
        Integer.parseInt(parts.group(4)));
  }

  private static String encode(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Override
  public String toString() {
    return "ScramKeys[hidden]";
  }
}
