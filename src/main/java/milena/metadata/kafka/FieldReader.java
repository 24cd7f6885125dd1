package milena.metadata.kafka;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import milena.common.Codec;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads the fields of one record in the flexible encoding of Kafka's protocol (KIP-482), and throws
 * if the record is truncated. Unlike {@link Codec}, it distinguishes a null list from an empty one,
 * since null means "unchanged" in a partition change.
 */
final class FieldReader extends ByteBufferAccessor {

  FieldReader(ByteBuffer bytes) {
    super(bytes);
  }

  boolean readBoolean() {
    return readByte() != 0;
  }

  String readText() {
    return Objects.requireNonNull(readNullableText());
  }

  String readNullableText() {
    return Codec.STRING.read(this, true);
  }

  byte[] readBytes() {
    return readArray(readUnsignedVarint() - 1);
  }

  /** A list, or null. */
  <T> List<T> readList(Supplier<T> element) {
    int count = readUnsignedVarint() - 1;
    if (count < 0) {
      return null;
    }
    if (count > remaining()) {
      throw new IllegalArgumentException("A list of " + count + " doesn't fit its record");
    }
    List<T> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(element.get());
    }
    return list;
  }

  List<Integer> readInts() {
    return readList(this::readInt);
  }

  List<Uuid> readUuids() {
    return readList(this::readUuid);
  }

  /** The optional fields at the end of a structure, by their tags. */
  Map<Integer, FieldReader> readTags() {
    Map<Integer, FieldReader> tags = new HashMap<>();
    for (int left = readUnsignedVarint(); left > 0; left--) {
      int tag = readUnsignedVarint();
      tags.put(tag, new FieldReader(ByteBuffer.wrap(readArray(readUnsignedVarint()))));
    }
    return tags;
  }
}
