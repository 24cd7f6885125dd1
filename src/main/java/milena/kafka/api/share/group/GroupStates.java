package milena.kafka.api.share.group;

import static java.util.stream.Collectors.toSet;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.group.GroupCoordinators;
import milena.broker.share.state.ShareStates;
import milena.common.TopicIdPartition;
import milena.group.message.GroupResponse;
import milena.group.sharemembers.ShareRequest.DeleteStates;
import milena.group.sharemembers.ShareRequest.StatesCreated;
import milena.group.sharemembers.ShareRequest.StatesDeleted;
import milena.group.sharemembers.ShareResponse.Deletion;
import milena.kafka.api.Responses;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateRequest.Delete;
import milena.share.state.ShareStateRequest.Initialize;
import milena.share.state.ShareStateRequest.ReadSummary;
import milena.share.state.ShareStateResponse;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Creates and deletes share partition states at the share coordinator, and reports the results to
 * the groups.
 */
public record GroupStates(GroupCoordinators groups, ShareStates states) {

  /**
   * Creates states.
   *
   * @param startOffsets by partition; -1 to leave the choice to the partition's leader
   * @return an error for each partition
   */
  CompletionStage<Map<TopicIdPartition, Errors>> create(
      String groupId, int stateEpoch, Map<TopicIdPartition, Long> startOffsets) {
    return change(
            groupId,
            startOffsets.keySet(),
            each -> new Initialize(stateEpoch, startOffsets.get(each)))
        .thenCompose(
            errors -> {
              Set<TopicIdPartition> created =
                  errors.keySet().stream()
                      .filter(each -> errors.get(each) == Errors.NONE)
                      .collect(toSet());
              return created.isEmpty()
                  ? CompletableFuture.completedFuture(errors)
                  : groups
                      .ask(groupId, new StatesCreated(created))
                      .thenApply(
                          noted -> {
                            if (noted instanceof GroupResponse.Rejected rejected) {
                              // The group will have these states created again.
                              created.forEach(each -> errors.put(each, rejected.error()));
                            }
                            return errors;
                          });
            });
  }

  /**
   * Deletes states.
   *
   * @return an error for each topic
   */
  CompletionStage<Map<Uuid, Errors>> delete(String groupId, Set<TopicIdPartition> partitions) {
    return change(groupId, partitions, any -> new Delete())
        .thenCompose(
            byPartition -> {
              Map<Uuid, Errors> errors = new HashMap<>();
              byPartition.forEach(
                  (each, error) ->
                      errors.merge(each.topicId(), error, (a, b) -> a == Errors.NONE ? b : a));
              Set<Uuid> deleted = new HashSet<>(errors.keySet());
              deleted.removeIf(topic -> errors.get(topic) != Errors.NONE);
              return deleted.isEmpty()
                  ? CompletableFuture.completedFuture(errors)
                  : groups.ask(groupId, new StatesDeleted(deleted)).thenApply(noted -> errors);
            });
  }

  /**
   * Deletes all states of a group, before the group itself is deleted.
   *
   * @return NONE if none is left, or if this is no share group
   */
  public CompletionStage<Errors> deleteAll(String groupId) {
    return groups
        .ask(groupId, new DeleteStates(null))
        .thenCompose(
            response -> {
              if (response instanceof Deletion deletion) {
                return delete(groupId, deletion.partitions())
                    .thenApply(
                        errors ->
                            errors.values().stream()
                                .filter(error -> error != Errors.NONE)
                                .findAny()
                                .orElse(Errors.NONE));
              }
              Errors error = ((GroupResponse.Rejected) response).error();
              return CompletableFuture.completedFuture(
                  error == Errors.GROUP_ID_NOT_FOUND ? Errors.NONE : error);
            });
  }

  /** The summaries of these partitions' states, or why they can't be read. */
  CompletionStage<Map<TopicIdPartition, ShareStateResponse>> read(
      String groupId, Collection<TopicIdPartition> partitions) {
    return Responses.byKey(
        partitions, each -> states.ask(new SharePartitionKey(groupId, each), new ReadSummary()));
  }

  private CompletionStage<Map<TopicIdPartition, Errors>> change(
      String groupId,
      Collection<TopicIdPartition> partitions,
      Function<TopicIdPartition, ShareStateRequest> request) {
    return Responses.byKey(
        partitions,
        each ->
            states
                .ask(new SharePartitionKey(groupId, each), request.apply(each))
                .thenApply(ShareStateResponse::error));
  }
}
