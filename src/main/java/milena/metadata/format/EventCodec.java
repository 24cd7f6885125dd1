package milena.metadata.format;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.metadata.FormatVersion;
import milena.metadata.MetadataEvent;
import milena.metadata.format.EventKinds.Kind;

/**
 * Defines the binary format of metadata events, in the replicated log and in snapshots.
 *
 * <pre>
 *   events  = version (1 byte) | count | event ...
 *   event   = kind (1 byte)    | the fields in the order in which the record declares them
 * </pre>
 *
 * {@link EventKinds} lists the kinds. A new field or kind needs a new version; earlier versions
 * stay readable.
 */
public final class EventCodec {
  private static final byte FIRST_VERSION = 1;

  private static final Map<Class<?>, Kind> BY_TYPE =
      EventKinds.ALL.stream().collect(Collectors.toMap(Kind::type, kind -> kind));
  private static final Map<Byte, Kind> BY_NUMBER =
      EventKinds.ALL.stream().collect(Collectors.toMap(Kind::number, kind -> kind));
  private static final Layout<List<MetadataEvent>> EVENTS =
      Layout.list(new Layout<>(EventCodec::writeEvent, EventCodec::readEvent));

  private EventCodec() {}

  public static byte[] encode(List<MetadataEvent> events) {
    Layout.Output out = new Layout.Output();
    write(out, events);
    return out.toByteArray();
  }

  /**
   * @throws LaterReleaseException when only a later release can read them
   * @throws IllegalArgumentException when the bytes are damaged
   */
  public static List<MetadataEvent> decode(ByteBuffer bytes) {
    try {
      return read(bytes);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("The metadata events are truncated", e);
    }
  }

  static void write(Layout.Output out, List<MetadataEvent> events) {
    Layout.BYTE.write(out, (byte) FormatVersion.WRITTEN);
    EVENTS.write(out, events);
  }

  static List<MetadataEvent> read(ByteBuffer bytes) {
    return readBare(bytes).stream().map(EventEnvelope::unwrap).toList();
  }

  static List<MetadataEvent> readBare(ByteBuffer bytes) {
    byte version = bytes.get();
    if (version > FormatVersion.LATEST) {
      throw new LaterReleaseException("version " + version);
    }
    if (version < FIRST_VERSION) {
      throw new IllegalArgumentException("Metadata events of an unknown version: " + version);
    }
    return EVENTS.read(new Layout.Input(bytes, version, new ArrayList<>()));
  }

  private static void writeEvent(Layout.Output out, MetadataEvent event) {
    Kind kind = BY_TYPE.get(event.getClass());
    if (kind == null) {
      throw new IllegalArgumentException("No binary format is defined for " + event);
    }
    Layout.BYTE.write(out, kind.number());
    kind.layout().writeAny(out, event);
  }

  private static MetadataEvent readEvent(Layout.Input in) {
    byte number = Layout.BYTE.read(in);
    Kind kind = BY_NUMBER.get(number);
    if (kind == null) {
      throw new IllegalArgumentException("A metadata event of unknown kind " + number);
    }
    return kind.layout().read(in);
  }
}
