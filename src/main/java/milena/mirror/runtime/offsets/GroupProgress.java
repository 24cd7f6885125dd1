package milena.mirror.runtime.offsets;

import java.util.List;
import java.util.Map;
import milena.mirror.core.Difference;

/**
 * Says whether a group can move from the source to this cluster.
 *
 * @param hasMembers always false; the commands of release 0.5 read it
 * @param hasOffsets whether the group has committed offsets of mirrored topics at the source
 * @param pending the texts of the differences that are no notes, for those commands
 * @param configs the configs that the group sets at the source
 */
public record GroupProgress(
    boolean hasMembers,
    boolean hasOffsets,
    List<String> pending,
    Map<String, String> configs,
    List<Difference> differences) {
  /** Release 0.4 sends no configs, and 0.5 no differences. */
  public GroupProgress {
    configs = configs == null ? Map.of() : configs;
    if (differences == null) {
      differences =
          (hasMembers ? List.of("it still has members at the source") : pending)
              .stream().map(text -> new Difference(Difference.Kind.RECORDS, text + ".")).toList();
    }
  }

  public GroupProgress(
      boolean hasOffsets, Map<String, String> configs, List<Difference> differences) {
    this(
        false,
        hasOffsets,
        differences.stream().filter(each -> each.stops(false)).map(Difference::text).toList(),
        configs,
        differences);
  }
}
