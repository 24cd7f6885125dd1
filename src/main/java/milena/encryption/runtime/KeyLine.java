package milena.encryption.runtime;

import java.util.Base64;
import milena.common.config.LogConfig;
import milena.record.EncryptionKey;
import milena.record.KeyId;

/**
 * Represents one key's line in a {@link KeyFile}.
 *
 * @param text what follows the equals sign and the kind's word
 */
public record KeyLine(String name, Kind kind, String text) {
  /** The forms of a line. */
  public enum Kind {
    /** The key in Base64. */
    PLAIN("", "[A-Za-z0-9+/]{43}=?"),
    /** Names a value of {@code config.providers}, which is the key in Base64. */
    REFERENCE("", "\\$\\{[^}]+:[^}]+}"),
    /** The key as encrypted by a KMS. */
    WRAPPED("wrapped ", "\\P{Cntrl}{1,16384}"),
    /** The id of a key that was thrown away. */
    ERASED("erased ", "\\p{XDigit}{16}");

    private final String word;
    private final String pattern;

    Kind(String word, String pattern) {
      this.word = word;
      this.pattern = pattern;
    }
  }

  /**
   * @throws KeyFailure if the name or the text is not valid
   */
  public KeyLine {
    if (!name.matches(LogConfig.KEY_NAME)) {
      throw new KeyFailure("a key's name has up to 100 letters, digits, '.', '_' and '-'");
    }
    if (!text.matches(kind.pattern)) {
      throw new KeyFailure(
          "a key is 32 bytes in Base64, ${PROVIDER:NAME}, 'wrapped TEXT' or 'erased ID'");
    }
  }

  /**
   * @throws KeyFailure if the line has none of the forms
   */
  static KeyLine parse(String line) {
    String[] sides = line.split("=", 2);
    String name = sides[0].strip();
    String value = sides.length == 2 ? sides[1].strip() : "";
    String[] words = value.split("\\s+", 2);
    for (Kind kind : Kind.values()) {
      if (words.length == 2 && kind.word.equals(words[0] + " ")) {
        return new KeyLine(name, kind, words[1]);
      }
    }
    return new KeyLine(name, value.startsWith("$") ? Kind.REFERENCE : Kind.PLAIN, value);
  }

  /** The line as the file has it. */
  String written() {
    return name + " = " + kind.word + text;
  }

  /** The id in a line of the kind {@link Kind#ERASED}. */
  public KeyId erasedId() {
    return KeyId.parse(text);
  }

  /**
   * Decodes a key.
   *
   * @param source who has given the text, as the subject of a sentence
   * @throws KeyFailure if it is not a key in Base64
   */
  static byte[] secret(String base64, String source) {
    if (!base64.strip().matches(Kind.PLAIN.pattern)) {
      throw new KeyFailure(
          source + " did not return " + EncryptionKey.SECRET_BYTES + " bytes in Base64");
    }
    return Base64.getDecoder().decode(base64.strip());
  }

  /** Without the text, which is secret. */
  @Override
  public String toString() {
    return name + " (" + kind + ")";
  }
}
