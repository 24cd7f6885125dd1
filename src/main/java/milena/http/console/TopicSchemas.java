package milena.http.console;

import java.util.Optional;
import milena.metadata.TopicImage;
import milena.record.RecordCursor;
import milena.record.tools.RecordContent;
import milena.record.tools.UnusableInput;

/**
 * What the pages of a topic need from the schema registry, with the permissions of one request's
 * user. Its methods may block. Not thread-safe.
 */
public interface TopicSchemas {
  /** Returns whether {@link #encode} has a schema for the topic's values. */
  boolean hasValueSchema(String topic);

  /** Returns the key or value as JSON with its schema version, or as it is stored. */
  DecodedRecord.Part decode(String topic, RecordCursor record, boolean isKey);

  /**
   * Encodes the JSON in a record with the latest versions of the topic's subjects.
   *
   * @throws UnusableInput if the JSON does not match
   */
  RecordContent encode(String topic, RecordContent record);

  /** Returns nothing if there are none, validation is off, or the user may not read the topic. */
  Optional<InvalidRecords> invalidRecords(TopicImage topic);
}
