package milena.schemas.core.avro;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Optional;
import milena.schemas.core.format.InvalidPayload;
import milena.schemas.core.format.LimitedWriter;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.utils.Utils;

/**
 * Prints validated Avro data as plain JSON: unions without wrappers, decimals as numbers, dates and
 * times in ISO 8601, and bytes in Base64.
 */
final class AvroToJson {

  private static final JsonFactory JSON =
      JsonFactory.builder().enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN).build();

  /** The time to print a number grows faster than its length. */
  private static final int MAX_DECIMAL_BYTES = 1000;

  private final Decoder in;
  private final JsonGenerator out;

  private AvroToJson(Decoder in, JsonGenerator out) {
    this.in = in;
    this.out = out;
  }

  static String convert(Schema schema, ByteBuffer payload) {
    Writer text = new LimitedWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      AvroToJson printer =
          new AvroToJson(
              DecoderFactory.get().binaryDecoder(Utils.toArray(payload.slice()), null), out);
      if (AvroSchema.isRaw(schema)) {
        printer.bytes(schema, payload.remaining());
      } else {
        printer.value(schema);
      }
    } catch (IOException | AvroRuntimeException e) {
      throw new InvalidPayload(e.getMessage());
    }
    return text.toString();
  }

  private void value(Schema schema) throws IOException {
    switch (schema.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(in.readBoolean());
      case INT, LONG -> integer(schema, in.readLong());
      case FLOAT -> out.writeNumber(in.readFloat());
      case DOUBLE -> out.writeNumber(in.readDouble());
      case STRING -> out.writeString(in.readString());
      case BYTES -> bytes(schema, in.readInt());
      case FIXED -> bytes(schema, schema.getFixedSize());
      case ENUM -> out.writeString(schema.getEnumSymbols().get(in.readEnum()));
      case UNION -> value(schema.getTypes().get(in.readIndex()));
      case ARRAY -> array(schema.getElementType());
      case MAP -> map(schema.getValueType());
      case RECORD -> fields(schema);
    }
  }

  private void integer(Schema schema, long number) throws IOException {
    Optional<String> time = AvroTime.print(schema, number);
    if (time.isPresent()) {
      out.writeString(time.get());
    } else {
      out.writeNumber(number);
    }
  }

  private void bytes(Schema schema, int length) throws IOException {
    byte[] bytes = new byte[length];
    in.readFixed(bytes);
    if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
        && length > 0
        && length <= MAX_DECIMAL_BYTES) {
      out.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()));
    } else {
      out.writeBinary(bytes);
    }
  }

  private void array(Schema items) throws IOException {
    out.writeStartArray();
    for (long count = in.readArrayStart(); count > 0; count = in.arrayNext()) {
      for (long i = 0; i < count; i++) {
        value(items);
      }
    }
    out.writeEndArray();
  }

  private void map(Schema values) throws IOException {
    out.writeStartObject();
    for (long count = in.readMapStart(); count > 0; count = in.mapNext()) {
      for (long i = 0; i < count; i++) {
        out.writeFieldName(in.readString());
        value(values);
      }
    }
    out.writeEndObject();
  }

  private void fields(Schema record) throws IOException {
    out.writeStartObject();
    for (Schema.Field field : record.getFields()) {
      out.writeFieldName(field.name());
      value(field.schema());
    }
    out.writeEndObject();
  }
}
