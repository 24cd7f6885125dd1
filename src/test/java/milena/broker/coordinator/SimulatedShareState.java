package milena.broker.coordinator;

import static milena.broker.coordinator.RuntimeWorld.check;

import java.util.List;
import java.util.function.Consumer;
import milena.broker.share.state.ShareStateCoordinators;
import milena.broker.share.state.ShareStateView;
import milena.common.TopicIdPartition;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.share.state.DeliveryState;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareState;
import milena.share.state.ShareStateEvent;
import milena.share.state.ShareStateRecords;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateRequest.Initialize;
import milena.share.state.ShareStateRequest.ReadSummary;
import milena.share.state.ShareStateRequest.Write;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Done;
import milena.share.state.StateBatch;
import org.apache.kafka.common.Uuid;

/** A share group's state, to which a partition's leader writes without waiting for answers. */
final class SimulatedShareState {
  private static final String KEY =
      new SharePartitionKey("g", new TopicIdPartition(new Uuid(1, 1), 0)).coordinatorKey();

  private final RuntimeWorld world;
  final SimulatedLeader<ShareStateRequest, ShareStateResponse, ShareStateView> leader;

  /** What the log has committed, and where its last snapshot is. */
  private ShareState stored;

  private long snapshotOffset = -1;
  private long nextOffset;

  SimulatedShareState(RuntimeWorld world) {
    this.world = world;
    Coordinators<ShareStateRequest, ShareStateResponse, ShareStateView> coordinators =
        new ShareStateCoordinators(new VirtualTime(world.happenings::nowMs), 3);
    leader =
        new SimulatedLeader<>(
            world,
            coordinators,
            this::committed,
            view -> check(view.snapshotOffset() <= snapshotOffset, "ReadsAreCommitted", view));
    world.happenings.every(300, this::write);
  }

  private void committed(RecordBatch batch, RecordCursor record) {
    ShareStateEvent event =
        ShareStateRecords.read(record.key(), record.value()).orElseThrow().event();
    if (event instanceof ShareStateEvent.Update update) {
      boolean follows = stored != null && update.snapshotEpoch() == stored.snapshotEpoch();
      check(follows, "NothingBuildsOnALostWrite", update);
    } else {
      snapshotOffset = record.offset();
    }
    stored = ShareState.after(stored, event);
  }

  private void write() {
    if (stored == null) {
      leader.ask(KEY, new Initialize(1, 0), response -> {});
    } else if (world.hasClients()) {
      long start = ++nextOffset;
      StateBatch batch =
          new StateBatch(start + 1, start + 1, DeliveryState.ACKNOWLEDGED, (short) 1);
      leader.ask(
          KEY,
          new Write(1, 0, start, List.of(batch)),
          response -> {
            if (response instanceof Done) {
              check(stored.startOffset() >= start, "AckedIsDurable", start);
              world.acknowledgements++;
            }
          });
    }
  }

  void describe(Consumer<Object> onResponse) {
    leader.ask(KEY, new ReadSummary(), onResponse::accept);
  }
}
