package milena.broker.group;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.broker.coordinator.CoordinatorState;
import milena.broker.coordinator.Coordinators;
import milena.common.config.GroupDefaults;
import milena.common.config.GroupsConfig;
import milena.group.GroupView;
import milena.group.consumer.assignor.Assignor;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.OffsetPending;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupEvent.TransactionEnded;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.TopicsDeleted;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Rejected;
import milena.group.modern.Assignors;
import milena.group.record.GroupRecords;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Coordinates this node's groups, and stores them in {@code __consumer_offsets} in Kafka's formats.
 */
public final class GroupCoordinators extends Coordinators<GroupRequest, GroupResponse, GroupView> {
  private final GroupsConfig config;
  private final GroupContext context;
  private final TopologyDescriptions descriptions;

  public GroupCoordinators(GroupsConfig config, GroupContext context) {
    this.config = config;
    this.context = context;
    this.descriptions = new TopologyDescriptions(super::ask, context);
  }

  public TopologyDescriptions descriptions() {
    return descriptions;
  }

  public RebalanceHistories histories() {
    return context.histories();
  }

  public Assignors<Assignor> consumerAssignors() {
    return context.plugins().consumer();
  }

  /** The name of the assignor that a streams group will use next. */
  public String taskAssignor(String groupId) {
    return context
        .plugins()
        .streams()
        .nameOrDefault(context.turn(groupId).text(GroupDefaults.STREAMS_ASSIGNOR));
  }

  /** A deletion ends an empty streams group, and so does the join of a classic member. */
  @Override
  public CompletionStage<GroupResponse> ask(String groupId, GroupRequest request) {
    return request instanceof Delete || request instanceof Join
        ? descriptions.askToEnd(groupId, request)
        : super.ask(groupId, request);
  }

  /**
   * Asks a group and converts its response or error to a response.
   *
   * @param responded the expected type of response
   */
  public <R extends GroupResponse, T> CompletionStage<T> ask(
      String groupId,
      GroupRequest request,
      Class<R> responded,
      Function<R, T> onResponse,
      Function<Errors, T> onRejection) {
    return askForReason(
        groupId, request, responded, onResponse, rejected -> onRejection.apply(rejected.error()));
  }

  /** Sends a request for APIs that reject the empty group id. */
  public <R extends GroupResponse, T> CompletionStage<T> askNamed(
      String groupId,
      GroupRequest request,
      Class<R> responded,
      Function<R, T> onResponse,
      Function<Errors, T> onRejection) {
    return groupId.isEmpty()
        ? CompletableFuture.completedFuture(onRejection.apply(Errors.INVALID_GROUP_ID))
        : ask(groupId, request, responded, onResponse, onRejection);
  }

  /** Sends a request for APIs whose responses say why the request was rejected. */
  public <R extends GroupResponse, T> CompletionStage<T> askForReason(
      String groupId,
      GroupRequest request,
      Class<R> responded,
      Function<R, T> onResponse,
      Function<Rejected, T> onRejection) {
    return ask(groupId, request)
        .thenApply(
            response ->
                response instanceof Rejected rejected
                    ? onRejection.apply(rejected)
                    : onResponse.apply(responded.cast(response)));
  }

  @Override
  public String topic() {
    return Topic.GROUP_METADATA_TOPIC_NAME;
  }

  @Override
  public CoordinatorState<GroupRequest, GroupResponse, GroupView> create(
      String groupId, int leaderEpoch) {
    StoredGroup fresh = new StoredGroup(groupId, config, context);
    fresh.started();
    return fresh;
  }

  @Override
  public Loading<GroupRequest, GroupResponse, GroupView> load(int partition, int leaderEpoch) {
    return new LoadedGroups();
  }

  @Override
  public GroupResponse rejected(Errors error) {
    return new Rejected(error);
  }

  /**
   * An offset that is not committed yet is still one that a consumer has reached, and a marker in
   * the log is the final outcome of its transaction.
   */
  @Override
  public boolean isRead(GroupRequest request) {
    return request instanceof FetchOffsets || request instanceof Describe;
  }

  @Override
  public boolean isRejected(GroupResponse response) {
    return response instanceof Rejected;
  }

  /** A new topic of the same name must not get the old one's offsets. */
  @Override
  public GroupRequest topicsDeleted(Predicate<String> isDeleted) {
    return new TopicsDeleted(isDeleted);
  }

  private final class LoadedGroups implements Loading<GroupRequest, GroupResponse, GroupView> {
    private final Map<String, StoredGroup> groups = new HashMap<>();

    /** The groups with offsets in a producer's open transaction, by producer id. */
    private final Map<Long, Set<StoredGroup>> pending = new HashMap<>();

    @Override
    public void record(RecordBatch batch, RecordCursor record) {
      Optional<GroupRecords.Read> read =
          GroupRecords.read(record.key(), record.hasValue() ? record.value() : null);
      if (read.isEmpty()) {
        return;
      }
      StoredGroup group =
          groups.computeIfAbsent(read.get().groupId(), id -> new StoredGroup(id, config, context));
      GroupEvent event = read.get().event();
      if (batch.isTransactional() && event instanceof OffsetStored stored) {
        event = new OffsetPending(batch.producerId(), batch.producerEpoch(), stored);
        pending.computeIfAbsent(batch.producerId(), id -> new HashSet<>()).add(group);
      }
      group.load(event, record.offset());
    }

    @Override
    public void marker(RecordBatch batch, ControlRecord marker) {
      TransactionEnded ended = new TransactionEnded(batch.producerId(), marker.committed());
      Set<StoredGroup> concerned = pending.remove(batch.producerId());
      if (concerned != null) {
        concerned.forEach(group -> group.load(ended, batch.baseOffset()));
      }
    }

    @Override
    public Map<String, CoordinatorState<GroupRequest, GroupResponse, GroupView>> loaded() {
      groups.values().removeIf(group -> group.view() == null);
      groups.values().forEach(StoredGroup::started);
      return Map.copyOf(groups);
    }
  }
}
