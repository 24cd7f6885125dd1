package milena.metadata;

import java.util.List;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Requests a change to one resource's dynamic settings.
 *
 * @param replace whether other settings are removed (AlterConfigs) or kept
 *     (IncrementalAlterConfigs)
 */
public record ConfigChange(ConfigResource resource, boolean replace, List<Op> ops) {

  public ConfigChange {
    ops = List.copyOf(ops);
  }

  /**
   * A change of one setting.
   *
   * @param value null for a {@link Kind#DELETE}
   */
  public record Op(String name, Kind kind, String value) {
    /** Omits the value, which may be secret. */
    @Override
    public String toString() {
      return kind + " " + name;
    }
  }

  /** The type of a change, in the order of the protocol's codes. The last two apply to lists. */
  public enum Kind {
    SET,
    DELETE,
    APPEND,
    SUBTRACT;

    /** The protocol's code. */
    public byte id() {
      return (byte) ordinal();
    }

    /** Null for an unknown code. */
    public static Kind forId(byte id) {
      return id >= 0 && id < values().length ? values()[id] : null;
    }
  }
}
