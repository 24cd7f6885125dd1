package milena.broker.share.state;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import milena.broker.coordinator.Coordinated;
import milena.broker.coordinator.CoordinatorKind;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRecords;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Refused;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * The states of share groups, stored in {@code __share_group_state} in Kafka's formats. A state is
 * its last snapshot with all updates since, so the log is read in order and never compacted. {@link
 * ShareStateUpkeep} deletes the states of deleted topics.
 *
 * @param updatesPerSnapshot after so many updates, a snapshot follows
 * @param wallMs milliseconds since 1970
 */
record ShareStateKind(int updatesPerSnapshot, LongSupplier wallMs)
    implements CoordinatorKind<ShareStateRequest, ShareStateResponse, ShareStateView> {

  @Override
  public String topic() {
    return Topic.SHARE_GROUP_STATE_TOPIC_NAME;
  }

  @Override
  public StoredShareState create(String coordinatorKey, int leaderEpoch) {
    return new StoredShareState(SharePartitionKey.parse(coordinatorKey), this);
  }

  @Override
  public Loading<ShareStateRequest, ShareStateResponse, ShareStateView> load(int leaderEpoch) {
    return new LoadedStates();
  }

  @Override
  public ShareStateResponse refused(Errors error) {
    return new Refused(error);
  }

  @Override
  public boolean isRefused(ShareStateResponse response) {
    return response instanceof Refused;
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
                          read.key(), key -> new StoredShareState(key, ShareStateKind.this))
                      .load(read.event(), record.offset()));
    }

    @Override
    public Map<String, Coordinated<ShareStateRequest, ShareStateResponse, ShareStateView>>
        loaded() {
      return found.values().stream()
          .filter(state -> state.view() != null)
          .collect(Collectors.toMap(state -> state.view().key().coordinatorKey(), state -> state));
    }
  }
}
