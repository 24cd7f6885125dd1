package milena.share.state;

import java.util.List;
import milena.share.state.ShareStateEvent.Snapshot;
import milena.share.state.ShareStateEvent.Update;

/**
 * Holds the state that the share coordinator stores for a share partition.
 *
 * @param snapshotEpoch how many snapshots were stored before the last one
 * @param updates how many updates were stored since
 * @param startOffset {@link ShareStateRequest#NO_START_OFFSET} if it isn't chosen yet
 * @param batches in the order of their offsets, without overlaps
 */
public record ShareState(
    int snapshotEpoch,
    int updates,
    int stateEpoch,
    int leaderEpoch,
    long startOffset,
    List<StateBatch> batches) {

  public ShareState {
    batches = List.copyOf(batches);
  }

  /** How many records from the start offset on are in a final state; -1 without start offset. */
  public int finalCount() {
    return startOffset == ShareStateRequest.NO_START_OFFSET
        ? -1
        : (int)
            batches.stream()
                .filter(batch -> batch.state().isFinal())
                .mapToLong(batch -> batch.lastOffset() - batch.firstOffset() + 1)
                .sum();
  }

  /**
   * The state after an event, live and in recovery alike.
   *
   * @param state null if nothing is stored
   * @return null if nothing is stored any more
   */
  public static ShareState after(ShareState state, ShareStateEvent event) {
    if (event instanceof Snapshot snapshot) {
      return snapshot.state();
    }
    // An update without its snapshot is older than the next snapshot: the log's front was cut.
    return event instanceof Update update && state != null ? state.with(update) : null;
  }

  private ShareState with(Update update) {
    long start = Math.max(startOffset, update.startOffset());
    return new ShareState(
        snapshotEpoch,
        updates + 1,
        stateEpoch,
        Math.max(leaderEpoch, update.leaderEpoch()),
        start,
        StateBatches.merge(batches, update.batches(), start));
  }
}
