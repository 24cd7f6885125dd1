package milena.schemas.core.format;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.header.Header;

/**
 * How a record's key or value names its schema, in the wire format of Confluent's serializers. The
 * data start with the byte 0 and the id. Alternatively, a header has that prefix, or the byte 1 and
 * the GUID.
 *
 * @param id the schema id, or -1 if the record has a GUID
 * @param guid the schema's GUID, or null if the record has an id
 * @param payload the bytes for {@link ParsedSchema}
 */
public record Framing(int id, UUID guid, ByteBuffer payload) {

  public static final String KEY_HEADER = "__key_schema_id";
  public static final String VALUE_HEADER = "__value_schema_id";

  private static final byte ID_MAGIC = 0;
  private static final byte GUID_MAGIC = 1;
  private static final int ID_PREFIX_BYTES = 1 + Integer.BYTES;
  private static final int GUID_PREFIX_BYTES = 1 + 2 * Long.BYTES;

  /**
   * Reads the framing of a key or value, without moving its position. A header takes precedence
   * over a prefix, and the last header over earlier ones.
   *
   * @return empty if the data are null or name no schema
   */
  public static Optional<Framing> read(ByteBuffer data, Header[] headers, boolean isKey) {
    if (data == null) {
      return Optional.empty();
    }
    String name = isKey ? KEY_HEADER : VALUE_HEADER;
    for (int i = headers.length - 1; i >= 0; i--) {
      if (headers[i].key().equals(name) && headers[i].value() != null) {
        ByteBuffer header = ByteBuffer.wrap(headers[i].value());
        return readId(header).or(() -> readGuid(header)).map(found -> found.followedBy(data));
      }
    }
    return readId(data.slice());
  }

  /** Returns a key or value that has the schema id as its prefix. */
  public static byte[] withPrefix(int id, byte[] payload) {
    return ByteBuffer.allocate(ID_PREFIX_BYTES + payload.length)
        .put(ID_MAGIC)
        .putInt(id)
        .put(payload)
        .array();
  }

  private static Optional<Framing> readId(ByteBuffer bytes) {
    if (bytes.limit() < ID_PREFIX_BYTES || bytes.get(0) != ID_MAGIC) {
      return Optional.empty();
    }
    return Optional.of(new Framing(bytes.getInt(1), null, bytes.position(ID_PREFIX_BYTES)));
  }

  private static Optional<Framing> readGuid(ByteBuffer bytes) {
    if (bytes.limit() < GUID_PREFIX_BYTES || bytes.get(0) != GUID_MAGIC) {
      return Optional.empty();
    }
    UUID guid = new UUID(bytes.getLong(1), bytes.getLong(1 + Long.BYTES));
    return Optional.of(new Framing(-1, guid, bytes.position(GUID_PREFIX_BYTES)));
  }

  /** Joins the rest of a header, which holds Protobuf's message indexes, with the data. */
  private Framing followedBy(ByteBuffer data) {
    if (!payload.hasRemaining()) {
      return new Framing(id, guid, data.slice());
    }
    ByteBuffer joined = ByteBuffer.allocate(payload.remaining() + data.remaining());
    return new Framing(id, guid, joined.put(payload).put(data.slice()).flip());
  }
}
