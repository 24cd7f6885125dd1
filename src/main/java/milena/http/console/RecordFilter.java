package milena.http.console;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import milena.record.RecordCursor;
import org.apache.kafka.common.header.Header;

/**
 * Matches records by key, or by text in their key, value or headers. The filter compares bytes, and
 * a text search ignores ASCII case.
 */
final class RecordFilter {
  private final byte[] key;
  private final byte[] text;

  /**
   * @param key the whole key; empty for any
   * @param text empty for any
   */
  RecordFilter(String key, String text) {
    this.key = key.getBytes(StandardCharsets.UTF_8);
    this.text = text.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
  }

  boolean accepts(RecordCursor record) {
    if (key.length > 0 && !(record.hasKey() && record.key().equals(ByteBuffer.wrap(key)))) {
      return false;
    }
    if (text.length == 0 || contains(record.value()) || contains(record.key())) {
      return true;
    }
    for (Header header : record.headers()) {
      if (contains(ByteBuffer.wrap(header.key().getBytes(StandardCharsets.UTF_8)))
          || header.value() != null && contains(ByteBuffer.wrap(header.value()))) {
        return true;
      }
    }
    return false;
  }

  private boolean contains(ByteBuffer bytes) {
    if (bytes == null) {
      return false;
    }
    int last = bytes.limit() - text.length;
    for (int from = bytes.position(); from <= last; from++) {
      int matched = 0;
      while (matched < text.length && lower(bytes.get(from + matched)) == text[matched]) {
        matched++;
      }
      if (matched == text.length) {
        return true;
      }
    }
    return false;
  }

  private static byte lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? (byte) (letter + ('a' - 'A')) : letter;
  }
}
