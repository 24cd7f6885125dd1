package milena.http.console;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import milena.record.RecordCursor;

/** Holds a record's key and value as the console searches and shows them: as JSON if possible. */
record DecodedRecord(RecordCursor stored, Part key, Part value) {

  /**
   * @param bytes null for a missing key or a tombstone
   */
  record Part(ByteBuffer bytes, boolean isDecoded) {
    static Part of(ByteBuffer stored, Optional<String> json) {
      return new Part(json.map(StandardCharsets.UTF_8::encode).orElse(stored), json.isPresent());
    }
  }

  static DecodedRecord of(RecordCursor record, Optional<UserSchemas> schemas) {
    Optional<String> key = schemas.flatMap(each -> each.toJson(record, true));
    Optional<String> value = schemas.flatMap(each -> each.toJson(record, false));
    return new DecodedRecord(record, Part.of(record.key(), key), Part.of(record.value(), value));
  }
}
