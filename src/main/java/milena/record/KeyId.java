package milena.record;

import java.util.HexFormat;

/**
 * Identifies an {@link EncryptionKey} in the batches that it has encrypted. It is no secret.
 *
 * @param bits the first 8 bytes of SHA-256 over {@code milena key id} and the key
 */
public record KeyId(long bits) {
  /**
   * Reads what {@link #toString} writes.
   *
   * @throws IllegalArgumentException if the text is not 16 hexadecimal digits; the message doesn't
   *     repeat the text
   */
  public static KeyId parse(String text) {
    if (!text.matches("\\p{XDigit}{16}")) {
      throw new IllegalArgumentException("A key's id has 16 hexadecimal digits");
    }
    return new KeyId(HexFormat.fromHexDigitsToLong(text));
  }

  /** 16 hexadecimal digits. */
  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(bits);
  }
}
