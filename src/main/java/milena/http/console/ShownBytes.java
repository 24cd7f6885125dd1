package milena.http.console;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.apache.kafka.common.utils.Utils;

/**
 * Represents a key, value or header as the console shows it: text if it is UTF-8 without control
 * characters, hexadecimal digits otherwise. The page never takes either for HTML.
 *
 * @param text null if the bytes are no text
 * @param hex null if they are
 * @param size the full size
 * @param cut whether only the first bytes are shown
 * @param decoded whether the text and its size are those of JSON that was decoded with a schema
 * @param schema that schema, or null
 */
record ShownBytes(
    String text,
    String hex,
    int size,
    boolean cut,
    boolean decoded,
    DecodedRecord.SchemaLink schema) {
  static final int TEXT_MAX = 64 << 10;

  /** How many bytes are shown. A search holds several hundred records at a time. */
  record Limits(int textBytes, int hexBytes) {
    static final Limits PAGE = new Limits(TEXT_MAX, 4 << 10);
    static final Limits EXPORT = new Limits(TEXT_MAX, TEXT_MAX);
    static final Limits ONE_RECORD = new Limits(10 << 20, 10 << 20);
  }

  /** Null for null, as in a tombstone. */
  static ShownBytes of(DecodedRecord.Part part, Limits limits) {
    ByteBuffer bytes = part.bytes();
    if (bytes == null) {
      return null;
    }
    int size = bytes.remaining();
    String text = text(bytes.duplicate(), limits.textBytes());
    if (text != null) {
      return new ShownBytes(
          text, null, size, size > limits.textBytes(), part.schema() != null, part.schema());
    }
    byte[] first = new byte[Math.min(size, limits.hexBytes())];
    bytes.duplicate().get(first);
    return new ShownBytes(
        null, HexFormat.of().formatHex(first), size, size > first.length, false, null);
  }

  static ShownBytes of(byte[] bytes, Limits limits) {
    return of(new DecodedRecord.Part(Utils.wrapNullable(bytes), null), limits);
  }

  private static String text(ByteBuffer bytes, int bytesMax) {
    boolean isCut = bytes.remaining() > bytesMax;
    if (isCut) {
      bytes.limit(bytes.position() + bytesMax);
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
