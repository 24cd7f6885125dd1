package milena.group.streams;

import milena.group.message.GroupType;
import milena.group.modern.ModernEvent;

/**
 * Rewrites the group epoch record with the new status of the topology description, without a
 * rebalance.
 */
public record DescriptionNoted(GroupEpoch value) implements ModernEvent {
  @Override
  public GroupType type() {
    return GroupType.STREAMS;
  }
}
