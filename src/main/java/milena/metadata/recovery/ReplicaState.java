package milena.metadata.recovery;

import java.util.List;
import java.util.Optional;
import milena.common.OffsetRange;
import milena.log.disk.IncompleteMark;

/** What a replica knows about losses in its own open log. */
public sealed interface ReplicaState {
  /** The loss that the controller may not know yet. It keeps the replica from leading. */
  default Optional<IncompleteMark> loss() {
    return Optional.empty();
  }

  /** The offsets before the log end that are missing or damaged, until their repair. */
  default List<OffsetRange> missing() {
    return List.of();
  }

  /**
   * Whether the log may have uncommitted records below the checkpointed high watermark. Such a
   * replica serves no records, does not compact, and stays in its log directory.
   */
  default boolean mayBeOlderCopy() {
    return false;
  }

  /** No loss is known. */
  record Intact() implements ReplicaState {}

  /**
   * The log has lost records, and has not been compared with a leader's.
   *
   * @param batchesEnd where the batches ended when the log was opened, with those after damage
   * @param hasLeftIsr whether the replica has been outside the ISR since the loss
   */
  record Incomplete(
      IncompleteMark mark, long batchesEnd, List<OffsetRange> missing, boolean hasLeftIsr)
      implements ReplicaState {
    public Incomplete {
      missing = List.copyOf(missing);
    }

    @Override
    public Optional<IncompleteMark> loss() {
      return Optional.of(mark);
    }

    @Override
    public boolean mayBeOlderCopy() {
      return true;
    }
  }

  /** The log has lost its end, but all its records are the leader's. */
  record Shortened(IncompleteMark mark, boolean hasLeftIsr) implements ReplicaState {
    @Override
    public Optional<IncompleteMark> loss() {
      return Optional.of(mark);
    }
  }

  /**
   * The replica is no candidate, so its loss no longer matters. Its log has not been compared with
   * a leader's.
   */
  record Unconfirmed() implements ReplicaState {
    @Override
    public boolean mayBeOlderCopy() {
      return true;
    }
  }
}
