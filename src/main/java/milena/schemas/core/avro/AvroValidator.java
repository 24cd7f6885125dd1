package milena.schemas.core.avro;

import java.nio.ByteBuffer;
import java.util.List;
import milena.schemas.core.format.InvalidPayload;
import milena.schemas.core.format.Nesting;
import milena.schemas.core.format.Utf8Check;
import org.apache.avro.Schema;

/**
 * Checks Avro's binary encoding in place. The library's reader allocates whatever a length claims,
 * its skipping accepts invalid enum indexes, and neither names the field that failed.
 */
final class AvroValidator {

  // Nulls and empty records take no bytes, so a few bytes can claim billions of values.
  private static final int FREE_VALUES = 10_000;
  private static final int VALUES_PER_BYTE = 100;

  private final ByteBuffer in;
  private long valuesLeft;

  private AvroValidator(ByteBuffer payload) {
    in = payload.slice();
    valuesLeft = FREE_VALUES + (long) VALUES_PER_BYTE * in.remaining();
  }

  static void validate(Schema schema, ByteBuffer payload) {
    AvroValidator validator = new AvroValidator(payload);
    validator.value(schema, 0);
    if (validator.in.hasRemaining()) {
      throw new InvalidPayload("extra bytes follow the value: " + validator.in.remaining());
    }
  }

  private void value(Schema schema, int depth) {
    check(depth <= Nesting.MAX_VALUE_DEPTH, "the value is nested too deeply");
    check(--valuesLeft >= 0, "too many values for the record's size");
    switch (schema.getType()) {
      case NULL -> {}
      case BOOLEAN -> check((nextByte() & ~1) == 0, "the boolean is neither 0 nor 1");
      case INT -> nextInt();
      case LONG -> nextVarint(Long.SIZE);
      case FLOAT -> skip(Float.BYTES);
      case DOUBLE -> skip(Double.BYTES);
      case FIXED -> skip(schema.getFixedSize());
      case BYTES -> skip(nextInt());
      case STRING -> string();
      case ENUM -> choose(schema.getEnumSymbols(), "the enum has no symbol with this index");
      case UNION ->
          value(choose(schema.getTypes(), "the union has no branch with this index"), depth);
      case ARRAY -> blocks(schema.getElementType(), false, depth + 1);
      case MAP -> blocks(schema.getValueType(), true, depth + 1);
      case RECORD -> fields(schema, depth + 1);
    }
  }

  private void fields(Schema record, int depth) {
    for (Schema.Field field : record.getFields()) {
      try {
        value(field.schema(), depth);
      } catch (InvalidPayload e) {
        throw e.within(field.name());
      }
    }
  }

  /** A block starts with its item count. A negative count is followed by the block's size. */
  private void blocks(Schema items, boolean hasKeys, int depth) {
    long index = 0;
    for (long count = nextInt(); count != 0; count = nextInt()) {
      check(Math.abs(count) <= valuesLeft, "too many items for the record's size");
      int sizeBytes = count < 0 ? nextInt() : 0;
      int start = in.position();
      for (long end = index + Math.abs(count); index < end; index++) {
        try {
          if (hasKeys) {
            string();
          }
          value(items, depth);
        } catch (InvalidPayload e) {
          throw e.within(index);
        }
      }
      check(count > 0 || in.position() - start == sizeBytes, "a block has the wrong size");
    }
  }

  private void string() {
    Utf8Check.skipString(in, available(nextInt()));
  }

  private <T> T choose(List<T> choices, String failure) {
    int index = nextInt();
    check(index >= 0 && index < choices.size(), failure);
    return choices.get(index);
  }

  private int nextInt() {
    long value = nextVarint(Integer.SIZE);
    check(value == (int) value, "the number is out of range");
    return (int) value;
  }

  private long nextVarint(int maxBits) {
    long zigzag = 0;
    for (int shift = 0; shift < maxBits; shift += 7) {
      byte next = nextByte();
      zigzag |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
    throw new InvalidPayload("the number is out of range");
  }

  private byte nextByte() {
    available(1);
    return in.get();
  }

  private void skip(int bytes) {
    in.position(in.position() + available(bytes));
  }

  private int available(int bytes) {
    check(bytes >= 0, "the length is negative");
    check(bytes <= in.remaining(), "the data is truncated");
    return bytes;
  }

  private static void check(boolean condition, String failure) {
    if (!condition) {
      throw new InvalidPayload(failure);
    }
  }
}
