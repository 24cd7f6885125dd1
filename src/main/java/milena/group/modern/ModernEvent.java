package milena.group.modern;

import java.util.Set;
import milena.group.message.GroupEvent;
import milena.group.message.GroupType;

/**
 * Records a change to the members of a {@link ModernGroup}. All kinds have the five events that are
 * declared here, and a kind may add its own. A null value removes what was stored under the same
 * key. Compaction may have removed any earlier event.
 */
public interface ModernEvent extends GroupEvent {

  /** Null for a removal. */
  Object value();

  @Override
  default boolean isRemoval() {
    return value() == null;
  }

  /** The group exists, and has begun this epoch. */
  record EpochStored(GroupType type, GroupEpoch value) implements ModernEvent {}

  /** A member's metadata and subscription. */
  record MemberStored<M>(GroupType type, String memberId, M value) implements ModernEvent {}

  /** A target assignment was computed. */
  record TargetEpochStored(GroupType type, TargetEpoch value) implements ModernEvent {}

  /** A member's part of the target assignment. */
  record TargetStored<P>(GroupType type, String memberId, Set<P> value) implements ModernEvent {

    public TargetStored {
      value = value == null ? null : Set.copyOf(value);
    }
  }

  /** A member's current assignment. */
  record AssignedStored<P>(GroupType type, String memberId, CurrentAssignment<P> value)
      implements ModernEvent {}

  /**
   * A group epoch, with what its target is computed from besides the members.
   *
   * @param metadataHash of the topics that the group needs: {@link GroupTopics#hash}
   * @param inputs null if the target depends on nothing else
   */
  record GroupEpoch(int epoch, long metadataHash, Inputs inputs) {

    /** A kind's own value, such as settings. The group epoch grows when it changes. */
    public interface Inputs {}

    public GroupEpoch(int epoch, long metadataHash) {
      this(epoch, metadataHash, null);
    }
  }

  /**
   * @param epoch the group epoch for which the target was computed
   * @param computedMs milliseconds since 1970; 0 if the next target needn't wait
   */
  record TargetEpoch(int epoch, long computedMs) {}
}
