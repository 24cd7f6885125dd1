package milena.record.tools;

import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;

/**
 * Matches records by their key, by fields of their value, and by text in any of their parts. Not
 * thread-safe.
 */
public final class RecordFilter {
  /** A record whose key and value are JSON if a schema has decoded them. Either may be null. */
  public interface Candidate {
    ByteBuffer keyBytes();

    boolean isKeyDecoded();

    ByteBuffer valueBytes();

    boolean isValueDecoded();

    Header[] headers();
  }

  private final ByteBuffer key;
  private final ByteBuffer quotedKey;
  private final List<FieldCondition> fields;
  private final byte[] text;

  /** Null for ASCII text, which is found without decoding the records. */
  private final Pattern unicodeText;

  private long undecoded;

  /**
   * @param key the whole key; null for any
   * @param fields conditions of the form FIELD=VALUE, all of which must hold
   * @param text in any case; empty for any
   * @throws UnusableInput if a condition has another form
   */
  public RecordFilter(String key, List<String> fields, String text) {
    this.key = key == null ? null : StandardCharsets.UTF_8.encode(key);
    this.quotedKey =
        key == null ? null : StandardCharsets.UTF_8.encode(TextNode.valueOf(key).toString());
    this.fields = fields.stream().map(FieldCondition::parse).toList();
    this.text = text.getBytes(StandardCharsets.UTF_8);
    this.unicodeText =
        this.text.length == text.length()
            ? null
            : Pattern.compile(
                text, Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
  }

  public boolean accepts(Candidate record) {
    if (key != null) {
      ByteBuffer found = record.keyBytes();
      // A decoded string also matches without its quotes.
      if (!key.equals(found) && !(quotedKey.equals(found) && record.isKeyDecoded())) {
        undecoded +=
            namesSchema(found, record, "__key_schema_id") && !record.isKeyDecoded() ? 1 : 0;
        return false;
      }
    }
    if (!fields.isEmpty()) {
      ByteBuffer value = record.valueBytes();
      if (!fields.stream().allMatch(field -> field.holdsFor(value))) {
        undecoded +=
            namesSchema(value, record, "__value_schema_id") && !record.isValueDecoded() ? 1 : 0;
        return false;
      }
    }
    return text.length == 0 || hasText(record);
  }

  /** Counts the rejected records that might have matched if their schema had decoded them. */
  public long undecoded() {
    return undecoded;
  }

  /**
   * Confluent's serializers write the schema id into a header, or after a leading byte 0. Ids start
   * at 1.
   */
  private static boolean namesSchema(ByteBuffer part, Candidate record, String header) {
    return part != null
        && (part.remaining() > Integer.BYTES
                && part.get(part.position()) == 0
                && part.getInt(part.position() + 1) > 0
            || Arrays.stream(record.headers()).anyMatch(each -> each.key().equals(header)));
  }

  private boolean hasText(Candidate record) {
    if (contains(record.valueBytes()) || contains(record.keyBytes())) {
      return true;
    }
    for (Header header : record.headers()) {
      if (contains(StandardCharsets.UTF_8.encode(header.key()))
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
    if (unicodeText != null) {
      return unicodeText.matcher(StandardCharsets.UTF_8.decode(bytes.duplicate())).find();
    }
    int last = bytes.limit() - text.length;
    for (int from = bytes.position(); from <= last; from++) {
      int matched = 0;
      while (matched < text.length && lower(bytes.get(from + matched)) == lower(text[matched])) {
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
