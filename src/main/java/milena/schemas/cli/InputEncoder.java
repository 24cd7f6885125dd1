package milena.schemas.cli;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import milena.cli.client.ClusterOptions;
import milena.cli.client.CommandFailure;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.InvalidPayload;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.view.RecordEncoder;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;

/** Encodes JSON for {@code produce}, with the latest versions of a topic's subjects. */
public final class InputEncoder {
  private final RecordEncoder valueSchema;
  private final Optional<RecordEncoder> keySchema;
  private final boolean hasUnquotedValues;

  /**
   * @param hasUnquotedValues whether values that are strings come without their quotes, as keys do
   */
  public InputEncoder(
      RegistryOption registry, ClusterOptions cluster, String topic, boolean hasUnquotedValues) {
    this.hasUnquotedValues = hasUnquotedValues;
    try (SchemaLookup schemas = SchemaLookup.of(registry, cluster)) {
      valueSchema = schemas.latest(topic + "-value").orElseThrow(() -> noSchema(topic));
      keySchema = schemas.latest(topic + "-key");
    } catch (InvalidSchema e) {
      throw new CommandFailure(
          "The schemas of %s can't be used. %s".formatted(topic, e.getMessage()));
    }
  }

  /** Encodes the value, and the key if the topic has a key subject. Null stays null. */
  public ProducerRecord<byte[], byte[]> encode(ProducerRecord<byte[], byte[]> record) {
    // A header that was copied from another record would override the new prefix.
    Headers headers = record.headers().remove(Framing.VALUE_HEADER);
    byte[] key = record.key();
    if (keySchema.isPresent()) {
      headers.remove(Framing.KEY_HEADER);
      key = encode("key", key, keySchema.get(), true);
    }
    byte[] value = encode("value", record.value(), valueSchema, hasUnquotedValues);
    return new ProducerRecord<>(
        record.topic(), record.partition(), record.timestamp(), key, value, headers);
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
      throw new CommandFailure("The " + part + " is not valid UTF-8.");
    } catch (InvalidPayload e) {
      throw new CommandFailure(
          "The %s does not match schema %d: %s".formatted(part, encoder.id(), e.getMessage()));
    }
  }

  private static CommandFailure noSchema(String topic) {
    return new CommandFailure(
        "Subject '%s-value' not found. Create it with 'milena schemas register', or name its registry with --registry."
            .formatted(topic));
  }
}
