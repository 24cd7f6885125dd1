package milena.broker.share.state;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.broker.coordinator.CoordinatorState;
import milena.broker.coordinator.Decision;
import milena.broker.coordinator.Decision.Reply;
import milena.broker.coordinator.Decision.StoredRecord;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareState;
import milena.share.state.ShareStateDecision;
import milena.share.state.ShareStateDecisions;
import milena.share.state.ShareStateEvent;
import milena.share.state.ShareStateEvent.Snapshot;
import milena.share.state.ShareStateEvent.Update;
import milena.share.state.ShareStateRecords;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;

/**
 * Holds the state of one share partition, and the offset of its snapshot in {@code
 * __share_group_state}.
 */
final class StoredShareState
    implements CoordinatorState<ShareStateRequest, ShareStateResponse, ShareStateView> {
  private final SharePartitionKey key;
  private final ShareStateCoordinators kind;

  /** The newest state, committed or not; null if there is none. */
  private ShareState state;

  /** The committed state; null if there is none. */
  private ShareStateView view;

  StoredShareState(SharePartitionKey key, ShareStateCoordinators kind) {
    this.key = key;
    this.kind = kind;
  }

  /** Applies what is stored at this offset. */
  void load(ShareStateEvent event, long offset) {
    state = ShareState.after(state, event);
    committed(event, offset);
  }

  private void committed(ShareStateEvent event, long offset) {
    if (!(event instanceof Update)) {
      view = event instanceof Snapshot ? new ShareStateView(key, offset) : null;
    }
  }

  @Override
  public Decision<ShareStateResponse> decide(
      ShareStateRequest request, CompletableFuture<ShareStateResponse> from) {
    ShareStateDecision decided =
        ShareStateDecisions.decide(
            state, request, kind.updatesPerSnapshot, kind.time.milliseconds());
    List<Reply<ShareStateResponse>> replies = List.of(new Reply<>(from, decided.response()));
    ShareStateEvent event = decided.event();
    if (event == null) {
      return Decision.respond(replies);
    }
    StoredRecord stored =
        new StoredRecord(ShareStateRecords.key(key, event), ShareStateRecords.value(event));
    ShareState before = state;
    state = ShareState.after(before, event);
    return new Decision<>(
        List.of(stored),
        null,
        true,
        offset -> committed(event, offset),
        () -> state = before,
        replies);
  }

  @Override
  public ShareStateView view() {
    return view;
  }
}
