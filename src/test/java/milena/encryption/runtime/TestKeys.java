package milena.encryption.runtime;

import java.util.Arrays;
import java.util.Base64;
import milena.record.EncryptionKey;

/** Keys that tests tell apart by a number. */
public final class TestKeys {
  private TestKeys() {}

  public static byte[] secret(int number) {
    byte[] secret = new byte[EncryptionKey.SECRET_BYTES];
    Arrays.fill(secret, (byte) number);
    return secret;
  }

  public static String base64(int number) {
    return Base64.getEncoder().encodeToString(secret(number));
  }

  public static EncryptionKey key(int number) {
    return new EncryptionKey(secret(number));
  }
}
