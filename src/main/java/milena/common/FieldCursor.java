package milena.common;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * Passes over the fields of one structure, to write them or to read them. So a layout says only
 * once what the fields are:
 *
 * <pre>{@code
 * Codec.struct(fields -> new Protocol(
 *     fields.next(STRING, Protocol::name),
 *     fields.next(BYTES, Protocol::metadata)))
 * }</pre>
 *
 * <p>In writing, each call takes its field from the value, writes it and returns it; the layout's
 * result is dropped. In reading, each call returns what it has read. Tags come after all other
 * fields, and unknown ones are skipped.
 *
 * @param <T> the value that the structure stores
 */
public final class FieldCursor<T> {
  private final Writable out; // null in reading
  private final T value;
  private final Readable in; // null in writing
  private boolean isFlexible;
  private boolean isWholeRecord;

  /** The tags' bytes by their numbers; null until a tag is asked for. */
  private SortedMap<Integer, ByteBuffer> tags;

  private FieldCursor(Writable out, T value, Readable in, boolean isFlexible) {
    this.out = out;
    this.value = value;
    this.in = in;
    this.isFlexible = isFlexible;
  }

  static <T> void write(
      Function<FieldCursor<T>, T> layout, Writable out, T value, boolean isFlexible) {
    FieldCursor<T> fields = new FieldCursor<>(out, value, null, isFlexible);
    layout.apply(fields);
    if (fields.isFlexible) {
      out.writeUnsignedVarint(fields.tags().size());
      fields.tags().forEach(fields::writeTag);
    }
  }

  static <T> T read(Function<FieldCursor<T>, T> layout, Readable in, boolean isFlexible) {
    FieldCursor<T> fields = new FieldCursor<>(null, null, in, isFlexible);
    T value = layout.apply(fields);
    // At a record's end, there may be fields of a later version.
    if (!fields.isWholeRecord) {
      fields.tags();
    }
    return value;
  }

  /**
   * The version with which a record's value begins.
   *
   * @param firstFlexible from this version on, the other fields are compact and have tags
   */
  public int version(ToIntFunction<T> written, int firstFlexible) {
    short version = next(Codec.INT16, whole -> (short) written.applyAsInt(whole));
    isFlexible = version >= firstFlexible;
    isWholeRecord = true;
    return version;
  }

  /** The next field. */
  public <F> F next(Codec<F> codec, Function<T, F> field) {
    if (out == null) {
      return codec.read(in, isFlexible);
    }
    F content = field.apply(value);
    codec.write(out, content, isFlexible);
    return content;
  }

  /** A tagged field, which is left out where it has the value {@code absent}. */
  public <F> F tag(int number, Codec<F> codec, Function<T, F> field, F absent) {
    return out != null && Objects.equals(field.apply(value), absent)
        ? absent
        : tagAlways(number, codec, field, absent);
  }

  /** A tagged field that is written whatever its value, but that other writers may leave out. */
  public <F> F tagAlways(int number, Codec<F> codec, Function<T, F> field, F absent) {
    if (out == null) {
      ByteBuffer bytes = tags().get(number);
      return bytes == null ? absent : codec.read(new ByteBufferAccessor(bytes), true);
    }
    F content = field.apply(value);
    tags().put(number, codec.encode(content, true));
    return content;
  }

  private SortedMap<Integer, ByteBuffer> tags() {
    if (tags == null) {
      tags = new TreeMap<>();
      for (int left = out == null && isFlexible ? in.readUnsignedVarint() : 0; left > 0; left--) {
        tags.put(in.readUnsignedVarint(), ByteBuffer.wrap(in.readArray(in.readUnsignedVarint())));
      }
    }
    return tags;
  }

  private void writeTag(int number, ByteBuffer bytes) {
    out.writeUnsignedVarint(number);
    out.writeUnsignedVarint(bytes.remaining());
    out.writeByteBuffer(bytes);
  }
}
