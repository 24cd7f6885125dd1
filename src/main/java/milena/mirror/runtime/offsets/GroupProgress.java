package milena.mirror.runtime.offsets;

import java.util.List;

/**
 * Says whether a group can move from the source to this cluster.
 *
 * @param hasMembers whether the group has members at the source
 * @param hasOffsets whether the group has committed offsets of mirrored topics at the source
 * @param pending describes each partition whose last commit is not here yet
 */
public record GroupProgress(boolean hasMembers, boolean hasOffsets, List<String> pending) {}
