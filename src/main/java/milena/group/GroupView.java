package milena.group;

import milena.group.message.GroupType;

/**
 * Summarizes a group for ListGroups and the metrics.
 *
 * @param protocolType empty when the group has none
 * @param offsets the number of partitions with a committed offset
 */
public record GroupView(
    String groupId, String protocolType, String state, GroupType type, int offsets) {}
