package milena.group.streams;

import milena.group.message.GroupType;
import milena.group.modern.ModernEvent;

/** The event that only streams groups have: the topology of their application. */
public record TopologyStored(Topology value) implements ModernEvent {

  @Override
  public GroupType type() {
    return GroupType.STREAMS;
  }
}
