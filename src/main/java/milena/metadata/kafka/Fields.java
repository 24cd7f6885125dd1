package milena.metadata.kafka;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import milena.common.Encoding;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;

/**
 * The fields of one record, in the flexible encoding of Kafka's protocol (KIP-482). What ends too
 * early throws.
 */
final class Fields {
  private final Readable in;

  Fields(ByteBuffer bytes) {
    this.in = new ByteBufferAccessor(bytes);
  }

  int unsigned() {
    return in.readUnsignedVarint();
  }

  byte int8() {
    return in.readByte();
  }

  boolean bool() {
    return in.readByte() != 0;
  }

  short int16() {
    return in.readShort();
  }

  int int32() {
    return in.readInt();
  }

  long int64() {
    return in.readLong();
  }

  double float64() {
    return in.readDouble();
  }

  Uuid uuid() {
    return in.readUuid();
  }

  String string() {
    return Objects.requireNonNull(nullableString());
  }

  String nullableString() {
    return Encoding.readString(in, true);
  }

  byte[] bytes() {
    return in.readArray(unsigned() - 1);
  }

  /** A list, or null. */
  <T> List<T> list(Supplier<T> element) {
    int count = unsigned() - 1;
    if (count < 0) {
      return null;
    }
    if (count > in.remaining()) {
      throw new IllegalArgumentException("A list of " + count + " doesn't fit its record");
    }
    List<T> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(element.get());
    }
    return list;
  }

  List<Integer> int32s() {
    return list(this::int32);
  }

  List<Uuid> uuids() {
    return list(this::uuid);
  }

  /** The optional fields at the end of a structure, by their tags. */
  Map<Integer, Fields> tags() {
    Map<Integer, Fields> tags = new HashMap<>();
    for (int left = unsigned(); left > 0; left--) {
      int tag = unsigned();
      tags.put(tag, new Fields(ByteBuffer.wrap(in.readArray(unsigned()))));
    }
    return tags;
  }
}
