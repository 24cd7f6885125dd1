package milena.schemas.core.view;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import milena.record.tools.RecordContent;
import milena.record.tools.UnusableInput;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.InvalidPayload;
import org.apache.kafka.common.header.Header;

/**
 * Encodes the JSON in a record with a topic's schemas, for {@code produce} and the console.
 *
 * @param valueSchema may be null for a tombstone
 * @param keySchema empty if keys stay as they are
 * @param hasUnquotedValues whether values that are strings come without their quotes, as keys do
 */
public record TopicEncoder(
    RecordEncoder valueSchema, Optional<RecordEncoder> keySchema, boolean hasUnquotedValues) {

  /**
   * A missing key and a tombstone stay null.
   *
   * @throws UnusableInput if the key or the value does not match its schema
   */
  public RecordContent encode(RecordContent record) {
    List<Header> headers = record.headers().stream().filter(each -> !isOutdated(each)).toList();
    byte[] key =
        keySchema.isPresent() ? encode("key", record.key(), keySchema.get(), true) : record.key();
    byte[] value = encode("value", record.value(), valueSchema, hasUnquotedValues);
    return new RecordContent(record.timestampMs(), key, value, headers);
  }

  /** A schema id that was copied from another record would override the new prefix. */
  private boolean isOutdated(Header header) {
    return header.key().equals(Framing.VALUE_HEADER)
        || header.key().equals(Framing.KEY_HEADER) && keySchema.isPresent();
  }

  private static byte[] encode(
      String part, byte[] input, RecordEncoder encoder, boolean mayBeUnquoted) {
    if (input == null) {
      return null;
    }
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(input)).toString();
      return mayBeUnquoted ? encoder.fromJsonOrString(text) : encoder.fromJson(text);
    } catch (CharacterCodingException e) {
      throw new UnusableInput("The " + part + " is not valid UTF-8.");
    } catch (InvalidPayload e) {
      throw new UnusableInput(
          "The %s does not match schema %d: %s".formatted(part, encoder.id(), e.getMessage()));
    }
  }
}
