package milena.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Serializable;
import java.time.Instant;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Holds a record that a test has read from a topic. Records are compared by content.
 *
 * @param keyBytes null for none
 * @param valueBytes null for a tombstone
 */
public record TopicRecord(
    int partition,
    long offset,
    Instant timestamp,
    byte[] keyBytes,
    byte[] valueBytes,
    List<Header> headers)
    implements Serializable {
  /** Returns an equal record with this {@link #valueJson}. */
  public TopicRecord withValueJson(String json) {
    return new TopicRecord(
        partition, offset, timestamp, keyBytes, valueBytes, new HeadersWithJson(headers, json));
  }

  /**
   * Carries the decoded value. A record has no fields besides its components, and another component
   * would break its users' record patterns and JSON.
   */
  private static final class HeadersWithJson extends AbstractList<Header> implements Serializable {
    private final Header[] headers;
    private final String valueJson;

    HeadersWithJson(List<Header> headers, String valueJson) {
      this.headers = headers.toArray(Header[]::new);
      this.valueJson = valueJson;
    }

    @Override
    public Header get(int index) {
      return headers[index];
    }

    @Override
    public int size() {
      return headers.length;
    }
  }

  /**
   * A header of a record.
   *
   * @param valueBytes null for none
   */
  public record Header(String name, byte[] valueBytes) implements Serializable {
    /** The value as UTF-8; null for none. */
    public String value() {
      return text(valueBytes);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Header that
          && name.equals(that.name)
          && Arrays.equals(valueBytes, that.valueBytes);
    }

    @Override
    public int hashCode() {
      return name.hashCode();
    }

    @Override
    public String toString() {
      return name + "=" + value();
    }
  }

  /** The key as UTF-8; null for none. */
  public String key() {
    return text(keyBytes);
  }

  /** The value as UTF-8; null for a tombstone. */
  public String value() {
    return text(valueBytes);
  }

  /**
   * The value as JSON, decoded with its schema from the schema registry; null if the value is null,
   * names no registered schema or does not match it.
   */
  public String valueJson() {
    return headers instanceof HeadersWithJson decoded ? decoded.valueJson : null;
  }

  /** The value of the last header of this name as UTF-8; null for none. */
  public String header(String name) {
    return headers.stream()
        .filter(header -> header.name().equals(name))
        .reduce((earlier, later) -> later)
        .map(Header::value)
        .orElse(null);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TopicRecord that
        && partition == that.partition
        && offset == that.offset
        && timestamp.equals(that.timestamp)
        && Arrays.equals(keyBytes, that.keyBytes)
        && Arrays.equals(valueBytes, that.valueBytes)
        && headers.equals(that.headers);
  }

  @Override
  public int hashCode() {
    return Objects.hash(partition, offset, timestamp);
  }

  @Override
  public String toString() {
    return "%d@%d %s=%s %s".formatted(partition, offset, key(), value(), headers);
  }
}
