package milena.common;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.DataOutputStreamWritable;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * Writes and reads values of one type in the encodings of Kafka's records. Strings, lists and
 * structures are compact and have tags where the record's version is flexible (KIP-482). It is
 * thread-safe.
 */
public final class Codec<T> {
  public static final Codec<Byte> INT8 = fixed(Writable::writeByte, Readable::readByte);
  public static final Codec<Short> INT16 = fixed(Writable::writeShort, Readable::readShort);
  public static final Codec<Integer> INT32 = fixed(Writable::writeInt, Readable::readInt);
  public static final Codec<Long> INT64 = fixed(Writable::writeLong, Readable::readLong);
  public static final Codec<Uuid> UUID = fixed(Writable::writeUuid, Readable::readUuid);

  /** May be null. Where it isn't compact, it has at most 32,767 bytes. */
  public static final Codec<String> STRING = new Codec<>(Codec::writeString, Codec::readString);

  public static final Codec<byte[]> BYTES =
      new Codec<>(
          (out, bytes, isFlexible) -> {
            writeLength(out, bytes.length, isFlexible);
            out.writeByteArray(bytes);
          },
          (in, isFlexible) -> in.readArray(Math.max(0, readLength(in, isFlexible))));

  private interface Writer<T> {
    void write(Writable out, T value, boolean isFlexible);
  }

  private interface Reader<T> {
    T read(Readable in, boolean isFlexible);
  }

  private final Writer<T> writer;
  private final Reader<T> reader;

  private Codec(Writer<T> writer, Reader<T> reader) {
    this.writer = writer;
    this.reader = reader;
  }

  private static <T> Codec<T> fixed(BiConsumer<Writable, T> write, Function<Readable, T> read) {
    return new Codec<>(
        (out, value, isFlexible) -> write.accept(out, value), (in, isFlexible) -> read.apply(in));
  }

  /**
   * A structure of fields.
   *
   * @param layout names each field once, for both directions: see {@link FieldCursor}
   */
  public static <T> Codec<T> struct(Function<FieldCursor<T>, T> layout) {
    return new Codec<>(
        (out, value, isFlexible) -> FieldCursor.write(layout, out, value, isFlexible),
        (in, isFlexible) -> FieldCursor.read(layout, in, isFlexible));
  }

  /** A list of structures with a key and a value each, in the map's order. */
  public static <K, V> Codec<Map<K, V>> map(Codec<K> key, Codec<V> value) {
    Codec<Map.Entry<K, V>> entry =
        struct(
            fields ->
                new AbstractMap.SimpleEntry<>(
                    fields.next(key, Map.Entry::getKey), fields.next(value, Map.Entry::getValue)));
    return entry.list().as(Codec::toMap, map -> map == null ? null : List.copyOf(map.entrySet()));
  }

  private static <K, V> Map<K, V> toMap(List<Map.Entry<K, V>> entries) {
    Map<K, V> map = new LinkedHashMap<>();
    entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
    return map;
  }

  /** A list of such values. Null is written as Kafka's null, which is read as an empty list. */
  public Codec<List<T>> list() {
    return new Codec<>(this::writeList, this::readList);
  }

  private void writeList(Writable out, List<T> list, boolean isFlexible) {
    writeLength(out, list == null ? -1 : list.size(), isFlexible);
    if (list != null) {
      list.forEach(each -> write(out, each, isFlexible));
    }
  }

  private List<T> readList(Readable in, boolean isFlexible) {
    List<T> list = new ArrayList<>(); // without room in advance, since the length may be damaged
    for (int left = readLength(in, isFlexible); left > 0; left--) {
      list.add(read(in, isFlexible));
    }
    return list;
  }

  /**
   * Such a value after a byte 1, or null.
   *
   * @param absent the byte for null: -1 in a field, and 0 in a tag
   */
  public Codec<T> orNull(int absent) {
    return new Codec<>(
        (out, value, isFlexible) -> {
          out.writeByte((byte) (value == null ? absent : 1));
          if (value != null) {
            write(out, value, isFlexible);
          }
        },
        (in, isFlexible) -> in.readByte() > 0 ? read(in, isFlexible) : null);
  }

  /** Values of another type that are stored as such values. */
  public <U> Codec<U> as(Function<T, U> afterRead, Function<U, T> beforeWrite) {
    return new Codec<>(
        (out, value, isFlexible) -> write(out, beforeWrite.apply(value), isFlexible),
        (in, isFlexible) -> afterRead.apply(read(in, isFlexible)));
  }

  /**
   * The value as a record's key or value.
   *
   * @throws IllegalArgumentException when a string is too long
   */
  public ByteBuffer encode(T value) {
    return encode(value, false);
  }

  ByteBuffer encode(T value, boolean isFlexible) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(128);
    write(new DataOutputStreamWritable(new DataOutputStream(bytes)), value, isFlexible);
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /**
   * Reads a record's key or value, and leaves the buffer's position as it is.
   *
   * @throws RuntimeException when the bytes are damaged
   */
  public T decode(ByteBuffer bytes) {
    return read(new ByteBufferAccessor(bytes.duplicate()), false);
  }

  void write(Writable out, T value, boolean isFlexible) {
    writer.write(out, value, isFlexible);
  }

  /**
   * Reads the next value.
   *
   * @throws RuntimeException when the bytes are damaged
   */
  public T read(Readable in, boolean isFlexible) {
    return reader.read(in, isFlexible);
  }

  private static void writeLength(Writable out, int length, boolean isFlexible) {
    if (isFlexible) {
      out.writeUnsignedVarint(length + 1);
    } else {
      out.writeInt(length);
    }
  }

  private static int readLength(Readable in, boolean isFlexible) {
    return isFlexible ? in.readUnsignedVarint() - 1 : in.readInt();
  }

  private static void writeString(Writable out, String string, boolean isFlexible) {
    byte[] utf8 = string == null ? new byte[0] : string.getBytes(StandardCharsets.UTF_8);
    int length = string == null ? -1 : utf8.length;
    if (isFlexible) {
      out.writeUnsignedVarint(length + 1);
    } else if (length <= Short.MAX_VALUE) {
      out.writeShort((short) length);
    } else {
      throw new IllegalArgumentException("A string of " + length + " bytes fits no record");
    }
    out.writeByteArray(utf8);
  }

  private static String readString(Readable in, boolean isFlexible) {
    int length = isFlexible ? in.readUnsignedVarint() - 1 : in.readShort();
    return length < 0 ? null : in.readString(length);
  }
}
