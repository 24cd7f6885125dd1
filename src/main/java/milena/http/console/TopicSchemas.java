package milena.http.console;

import java.util.Optional;
import milena.metadata.TopicImage;
import milena.record.RecordCursor;

/**
 * What the pages of a topic need from the schema registry, with the permissions of one request's
 * user. Its methods may block. Not thread-safe.
 */
public interface TopicSchemas {
  /** Returns whether {@link #fromJson} has a schema for the topic's values. */
  boolean hasValueSchema(String topic);

  /** Returns the key or value as JSON with its schema version, or as it is stored. */
  DecodedRecord.Part decode(String topic, RecordCursor record, boolean isKey);

  /**
   * Encodes a key or value with the latest version of its subject, if there is one.
   *
   * @throws HttpFailure if the JSON does not match that version
   */
  Optional<byte[]> fromJson(String topic, String json, boolean isKey);

  /** Returns nothing if there are none, validation is off, or the user may not read the topic. */
  Optional<InvalidRecords> invalidRecords(TopicImage topic);
}
