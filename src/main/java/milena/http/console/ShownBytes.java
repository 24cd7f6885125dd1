package milena.http.console;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Represents a key, value or header as the console shows it: text if it is UTF-8 without control
 * characters, hexadecimal digits otherwise. The page never takes either for HTML.
 *
 * @param text null if the bytes are no text
 * @param hex null if they are
 * @param size the full size, even if only the first bytes are shown
 */
record ShownBytes(String text, String hex, int size) {
  static final int TEXT_MAX = 64 << 10;
  static final int HEX_MAX = 4 << 10;

  /** Null for null, as in a tombstone. */
  static ShownBytes of(ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    int size = bytes.remaining();
    String text = text(bytes.duplicate(), size > TEXT_MAX);
    if (text != null) {
      return new ShownBytes(text, null, size);
    }
    byte[] first = new byte[Math.min(size, HEX_MAX)];
    bytes.duplicate().get(first);
    return new ShownBytes(null, HexFormat.of().formatHex(first), size);
  }

  static ShownBytes of(byte[] bytes) {
    return bytes == null ? null : of(ByteBuffer.wrap(bytes));
  }

  private static String text(ByteBuffer bytes, boolean isCut) {
    if (isCut) {
      bytes.limit(bytes.position() + TEXT_MAX);
    }
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    CharBuffer decoded = CharBuffer.allocate(bytes.remaining());
    CoderResult result = decoder.decode(bytes, decoded, !isCut); // a cut may split a character
    decoded.flip();
    boolean isText =
        !result.isError()
            && decoded.chars().noneMatch(c -> c < ' ' && c != '\n' && c != '\r' && c != '\t');
    return isText ? decoded.toString() : null;
  }
}
