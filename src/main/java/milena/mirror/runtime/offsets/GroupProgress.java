package milena.mirror.runtime.offsets;

import java.util.List;
import java.util.Map;
import milena.mirror.core.Difference;

/**
 * Says whether a group can move from the source to this cluster.
 *
 * @param hasOffsets whether the group has committed offsets of mirrored topics at the source
 * @param configs the configs that the group sets at the source
 */
public record GroupProgress(
    boolean hasOffsets, Map<String, String> configs, List<Difference> differences) {}
