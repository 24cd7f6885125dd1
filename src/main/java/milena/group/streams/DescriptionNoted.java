package milena.group.streams;

import milena.group.message.GroupType;
import milena.group.modern.ModernEvent;

/**
 * The record of the group epoch is written again, with news of the description and no rebalance.
 */
public record DescriptionNoted(GroupEpoch value) implements ModernEvent {
  @Override
  public GroupType type() {
    return GroupType.STREAMS;
  }
}
