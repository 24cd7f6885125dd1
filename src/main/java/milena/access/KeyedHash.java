package milena.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes the HMAC of a text with a secret key. Thread-safe. */
public final class KeyedHash {
  private static final String ALGORITHM = "HmacSHA512";

  private final SecretKeySpec secret;

  public KeyedHash(byte[] secret) {
    this.secret = new SecretKeySpec(secret, ALGORITHM);
  }

  public byte[] of(String text) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(secret);
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
