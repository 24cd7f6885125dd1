package milena.http.console;

import java.nio.ByteBuffer;
import milena.record.RecordCursor;

/** Holds a record's key and value as the console searches and shows them: as JSON if possible. */
public record DecodedRecord(RecordCursor stored, Part key, Part value) {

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
}
