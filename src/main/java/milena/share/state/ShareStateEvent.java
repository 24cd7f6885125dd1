package milena.share.state;

import java.util.List;

/** Describes a change of a {@link ShareState}, which is stored as one record. */
public sealed interface ShareStateEvent {

  /**
   * The whole state, which replaces all before it.
   *
   * @param timeMs milliseconds since 1970
   */
  record Snapshot(ShareState state, long timeMs) implements ShareStateEvent {}

  /**
   * Changes on top of the last snapshot and the updates since.
   *
   * @param snapshotEpoch the last snapshot's
   * @param startOffset {@link ShareStateRequest#NO_START_OFFSET} for no change
   * @param finalCount {@link ShareState#finalCount()} after the change, for Kafka's tools
   */
  record Update(
      int snapshotEpoch,
      int leaderEpoch,
      long startOffset,
      int finalCount,
      List<StateBatch> batches)
      implements ShareStateEvent {

    public Update {
      batches = List.copyOf(batches);
    }
  }

  /** Nothing is stored any more. */
  record Deleted() implements ShareStateEvent {}
}
