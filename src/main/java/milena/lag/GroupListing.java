package milena.lag;

import java.util.Locale;
import org.apache.kafka.common.GroupType;

/**
 * Represents one entry in a list of groups.
 *
 * @param state in Kafka's words, such as Stable or Empty
 * @param coordinator the id of the broker that knows the group
 */
public record GroupListing(String name, GroupType type, String state, int coordinator) {

  /** The type as ListGroups has it, such as {@code classic}. */
  public String typeName() {
    return type.name().toLowerCase(Locale.ROOT);
  }

  /** Whether its members get records of the same partitions. */
  public boolean isShared() {
    return type == GroupType.SHARE;
  }
}
