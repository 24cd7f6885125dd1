package milena.broker.share.state;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import milena.broker.coordinator.CoordinatorState;
import milena.broker.coordinator.Coordinators;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRecords;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Rejected;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;

/**
 * Coordinates this node's share partition states, which are stored in {@code __share_group_state}
 * in Kafka's formats. A state is its last snapshot with all updates since, so the log is read in
 * order and never compacted. {@link ShareStateUpkeep} deletes the states of deleted topics.
 */
public final class ShareStateCoordinators
    extends Coordinators<ShareStateRequest, ShareStateResponse, ShareStateView> {
  final Time time;
  final int updatesPerSnapshot;

  /**
   * @param updatesPerSnapshot after this many updates, a snapshot follows
   */
  public ShareStateCoordinators(Time time, int updatesPerSnapshot) {
    this.time = time;
    this.updatesPerSnapshot = updatesPerSnapshot;
  }

  @Override
  public String topic() {
    return Topic.SHARE_GROUP_STATE_TOPIC_NAME;
  }

  @Override
  public StoredShareState create(String coordinatorKey, int leaderEpoch) {
    return new StoredShareState(SharePartitionKey.parse(coordinatorKey), this);
  }

  @Override
  public Loading<ShareStateRequest, ShareStateResponse, ShareStateView> load(
      int partition, int leaderEpoch) {
    return new LoadedStates();
  }

  @Override
  public ShareStateResponse rejected(Errors error) {
    return new Rejected(error);
  }

  private final class LoadedStates
      implements Loading<ShareStateRequest, ShareStateResponse, ShareStateView> {
    private final Map<SharePartitionKey, StoredShareState> found = new HashMap<>();

    @Override
    public void record(RecordBatch batch, RecordCursor record) {
      ShareStateRecords.read(record.key(), record.value())
          .ifPresent(
              read ->
                  found
                      .computeIfAbsent(
                          read.key(), key -> new StoredShareState(key, ShareStateCoordinators.this))
                      .load(read.event(), record.offset()));
    }

    @Override
    public Map<String, CoordinatorState<ShareStateRequest, ShareStateResponse, ShareStateView>>
        loaded() {
      return found.values().stream()
          .filter(state -> state.view() != null)
          .collect(Collectors.toMap(state -> state.view().key().coordinatorKey(), state -> state));
    }
  }
}
