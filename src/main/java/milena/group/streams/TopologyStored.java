package milena.group.streams;

import milena.group.message.GroupType;
import milena.group.modern.ModernEvent;

/** Records the topology of a streams group's application. */
public record TopologyStored(Topology value) implements ModernEvent {

  @Override
  public GroupType type() {
    return GroupType.STREAMS;
  }
}
