package milena.metadata.format;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import milena.common.Varints;
import org.apache.kafka.common.Uuid;

/**
 * Encodes and decodes one type of value. Larger layouts are put together from smaller ones, so a
 * format is defined once for writing and reading. Damaged bytes throw {@link
 * IllegalArgumentException}, missing ones {@link java.nio.BufferUnderflowException}.
 *
 * <p>{@link milena.common.Codec} does this for Kafka's formats. This format is Milena's own: its
 * numbers and lengths are encoded differently, and its ids refer to earlier ones.
 */
record Layout<T>(BiConsumer<Output, T> writer, Function<Input, T> reader) {

  static final Layout<Byte> BYTE =
      new Layout<>((out, value) -> out.room(1).put(value), in -> in.bytes.get());

  static final Layout<Boolean> BOOLEAN =
      BYTE.as(value -> value != 0, value -> (byte) (value ? 1 : 0));

  /** Zig-zag, of variable length. */
  static final Layout<Long> VARLONG =
      new Layout<>(
          (out, value) -> Varints.write(value, out.room(10)), in -> Varints.readLong(in.bytes));

  static final Layout<Integer> VARINT = VARLONG.as(Layout::narrowed, Integer::longValue);

  /** Always 8 bytes. */
  static final Layout<Long> LONG =
      new Layout<>((out, value) -> out.room(8).putLong(value), in -> in.bytes.getLong());

  /** The length, then UTF-8. */
  static final Layout<String> TEXT = new Layout<>(Output::writeText, Input::readText);

  /**
   * An id is written in full once, as a zero and 16 bytes. Later uses refer to its position among
   * the earlier ids, since one commit may name the same topics and directories thousands of times.
   */
  static final Layout<Uuid> ID = new Layout<>(Output::writeId, Input::readId);

  void write(Output out, T value) {
    writer.accept(out, value);
  }

  T read(Input in) {
    return reader.apply(in);
  }

  /** The same bytes for another type. */
  <U> Layout<U> as(Function<T, U> afterReading, Function<U, T> beforeWriting) {
    return new Layout<>(
        (out, value) -> write(out, beforeWriting.apply(value)), reader.andThen(afterReading));
  }

  /** A field that earlier versions of the format lack. */
  Layout<T> since(int version, T before) {
    return new Layout<>(writer, in -> in.version < version ? before : read(in));
  }

  /** Whether there is a value, then the value. */
  static <T> Layout<Optional<T>> optional(Layout<T> present) {
    return new Layout<>(
        (out, value) -> {
          BOOLEAN.write(out, value.isPresent());
          value.ifPresent(it -> present.write(out, it));
        },
        in -> BOOLEAN.read(in) ? Optional.of(present.read(in)) : Optional.empty());
  }

  /** The count, then each item. */
  static <T> Layout<List<T>> list(Layout<T> item) {
    return new Layout<>(
        (out, items) -> {
          VARINT.write(out, items.size());
          items.forEach(each -> item.write(out, each));
        },
        in -> {
          List<T> items = new ArrayList<>();
          for (int left = in.readSize(); left > 0; left--) {
            items.add(item.read(in));
          }
          return items;
        });
  }

  /** The name of the constant. */
  static <E extends Enum<E>> Layout<E> constant(Class<E> type) {
    return TEXT.as(name -> Enum.valueOf(type, name), Enum::name);
  }

  static <V> Layout<Map<String, V>> byName(Layout<V> value) {
    return map(TEXT, value);
  }

  /** The count, then each key with its value. */
  static <K, V> Layout<Map<K, V>> map(Layout<K> key, Layout<V> value) {
    return new Layout<>(
        (out, map) -> {
          VARINT.write(out, map.size());
          map.forEach(
              (name, its) -> {
                key.write(out, name);
                value.write(out, its);
              });
        },
        in -> {
          Map<K, V> map = new HashMap<>();
          for (int left = in.readSize(); left > 0; left--) {
            map.put(key.read(in), value.read(in));
          }
          return map;
        });
  }

  /** The fields of a public record, in the order in which it declares them. Each needs a layout. */
  static <T> Layout<T> fields(Class<T> type, Layout<?>... layouts) {
    RecordComponent[] fields = type.getRecordComponents();
    if (fields.length != layouts.length) {
      throw new IllegalStateException("Each field of " + type + " needs a layout");
    }
    Class<?>[] types = Arrays.stream(fields).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Constructor<T> constructor = reflect(() -> type.getConstructor(types));
    return new Layout<>(
        (out, record) -> {
          for (int i = 0; i < fields.length; i++) {
            RecordComponent field = fields[i];
            layouts[i].writeAny(out, reflect(() -> field.getAccessor().invoke(record)));
          }
        },
        in -> {
          Object[] values = new Object[fields.length];
          Arrays.setAll(values, i -> layouts[i].read(in));
          return reflect(() -> constructor.newInstance(values));
        });
  }

  /** Writes a value whose type only a table knows. */
  @SuppressWarnings("unchecked")
  void writeAny(Output out, Object value) {
    write(out, (T) value);
  }

  private interface Reflection<T> {
    T call() throws ReflectiveOperationException;
  }

  /** Lets a record reject its values as it does in a plain call. */
  private static <T> T reflect(Reflection<T> reflection) {
    try {
      return reflection.call();
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
    }
  }

  private static int narrowed(long number) {
    if (number != (int) number) {
      throw new IllegalArgumentException("A number of more than 32 bits");
    }
    return (int) number;
  }

  /** Bytes that are being written, with the ids among them. */
  static final class Output {
    private final Map<Uuid, Integer> ids = new HashMap<>();
    private ByteBuffer bytes = ByteBuffer.allocate(256);

    byte[] toByteArray() {
      return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private ByteBuffer room(int more) {
      if (bytes.remaining() < more) {
        int capacity = Math.max(bytes.capacity() * 2, bytes.position() + more);
        bytes = ByteBuffer.allocate(capacity).put(bytes.flip());
      }
      return bytes;
    }

    private void writeText(String text) {
      byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
      VARINT.write(this, encoded.length);
      room(encoded.length).put(encoded);
    }

    private void writeId(Uuid id) {
      Integer place = ids.putIfAbsent(id, ids.size() + 1);
      VARINT.write(this, place == null ? 0 : place);
      if (place == null) {
        room(16).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
      }
    }
  }

  /**
   * Bytes that are being read.
   *
   * @param version the format version in which they were written
   * @param ids the ids that were read so far
   */
  record Input(ByteBuffer bytes, byte version, List<Uuid> ids) {

    private String readText() {
      byte[] encoded = new byte[readSize()];
      bytes.get(encoded);
      return new String(encoded, StandardCharsets.UTF_8);
    }

    private Uuid readId() {
      int place = VARINT.read(this);
      if (place > ids.size()) {
        throw new IllegalArgumentException("An id that was never written");
      }
      if (place > 0) {
        return ids.get(place - 1);
      }
      Uuid id = new Uuid(bytes.getLong(), bytes.getLong());
      ids.add(id);
      return id;
    }

    /** A count or length; it can't exceed the remaining bytes. */
    private int readSize() {
      int size = VARINT.read(this);
      if (size < 0 || size > bytes.remaining()) {
        throw new IllegalArgumentException(
            "A size of %d with %d bytes left".formatted(size, bytes.remaining()));
      }
      return size;
    }
  }
}
