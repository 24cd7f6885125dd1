package milena.mirror.runtime.offsets;

import java.util.HashMap;
import java.util.Map;
import milena.mirror.core.Difference.Kind;
import org.apache.kafka.common.TopicPartition;

/** Copies the start offsets of share groups, as a part of an {@link OffsetCopier}'s round. */
record ShareCopier(
    SourceGroups sourceGroups,
    DestinationGroups destination,
    CopyableOffsets copyable,
    CopyFailures failures,
    GroupDifferences found) {
  /**
   * Returns whether the group has start offsets to copy. A copy can't be told from an operator's
   * reset, so after the promotion one is replaced only when the group moves.
   */
  boolean copy(SourceGroup group, boolean isActiveHere) {
    Map<TopicPartition, Long> starts = sourceGroups.shareStarts(group);
    CopiedEnds ends = copyable.endsOf(starts.keySet().stream());
    Map<TopicPartition, Long> copied = new HashMap<>();
    starts.forEach(
        (at, start) ->
            copyable
                .offsetToStore(group.id(), at, start, ends)
                .ifPresent(offset -> copied.put(at, offset)));
    if (copied.isEmpty()) {
      return false;
    }
    DestinationGroups.ShareGroup here =
        destination.copyShareStarts(
            group.id(),
            copied,
            at -> found.isMoving() || copyable.isUnpromotedMirror(at),
            failures);
    copied.forEach(
        (at, start) -> {
          long own = here.starts().getOrDefault(at, -1L);
          if (here.hasMoved()) {
            found.kept(group, at, start, own, isActiveHere);
          } else if (own != start) {
            found.pending(group.id(), at, "its start offset could not be set");
            found.add(
                Kind.GROUP_STATE,
                group.id(),
                at,
                start + " there, " + own + " here",
                "share groups start elsewhere than at the source: %s. Unless you have reset them here, run 'milena mirror wait' for each.");
          }
          copyable.checkStart(group.id(), at, Math.max(start, own));
          found.consuming(group, at);
        });
    return true;
  }
}
