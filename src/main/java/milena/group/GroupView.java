package milena.group;

import milena.group.message.GroupType;

/**
 * A group as ListGroups and the metrics show it.
 *
 * @param protocolType empty when the group has none
 * @param offsets for how many partitions it has committed one
 */
public record GroupView(
    String groupId, String protocolType, String state, GroupType type, int offsets) {}
