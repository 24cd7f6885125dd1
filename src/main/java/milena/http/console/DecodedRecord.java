package milena.http.console;

import java.nio.ByteBuffer;
import milena.record.RecordCursor;
import milena.record.tools.RecordFilter;
import org.apache.kafka.common.header.Header;

/** Holds a record's key and value as the console searches and shows them: as JSON if possible. */
public record DecodedRecord(RecordCursor stored, Part key, Part value)
    implements RecordFilter.Candidate {

  /**
   * @param bytes null for a missing key or a tombstone
   * @param schema null unless the bytes are JSON that was decoded with it
   */
  public record Part(ByteBuffer bytes, SchemaLink schema) {}

  public record SchemaLink(int id, String subject, int version, boolean deleted) {}

  static DecodedRecord of(String topic, RecordCursor record, TopicSchemas schemas) {
    return new DecodedRecord(
        record, schemas.decode(topic, record, true), schemas.decode(topic, record, false));
  }

  static DecodedRecord asStored(RecordCursor record) {
    return new DecodedRecord(record, new Part(record.key(), null), new Part(record.value(), null));
  }

  @Override
  public ByteBuffer keyBytes() {
    return key.bytes();
  }

  @Override
  public boolean isKeyDecoded() {
    return key.schema() != null;
  }

  @Override
  public ByteBuffer valueBytes() {
    return value.bytes();
  }

  @Override
  public boolean isValueDecoded() {
    return value.schema() != null;
  }

  @Override
  public Header[] headers() {
    return stored.headers();
  }
}
