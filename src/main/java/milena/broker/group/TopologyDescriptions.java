package milena.broker.group;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import milena.broker.group.GroupCounters.Count;
import milena.group.GroupView;
import milena.group.message.GroupRequest;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupType;
import milena.group.streams.DescriptionRequest.Expire;
import milena.group.streams.DescriptionRequest.Find;
import milena.group.streams.DescriptionRequest.Found;
import milena.group.streams.DescriptionRequest.Gone;
import milena.group.streams.DescriptionRequest.Kept;
import milena.group.streams.DescriptionRequest.Stored;
import milena.group.streams.DescriptionRequest.ToDelete;
import milena.group.streams.DescriptionRequest.ToStore;
import milena.group.streams.DescriptionRequest.Update;
import milena.group.streams.DescriptionStore;
import milena.group.streams.DescriptionStore.Failure;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores, reads and deletes the topology descriptions of this node's streams groups. It calls the
 * description store when a group requests that, and returns the result to the group. Thread-safe.
 */
public final class TopologyDescriptions {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyDescriptions.class);

  /** The response to a request for which a description had to be deleted, and is still there. */
  public static final Rejected NOT_DELETED =
      new Rejected(
          Errors.REBALANCE_IN_PROGRESS,
          "The plugin could not delete the description of the group's topology.");

  private final BiFunction<String, GroupRequest, CompletionStage<GroupResponse>> groups;
  private final DescriptionStore store;
  private final GroupCounters counters;
  private final AtomicBoolean isCleaning = new AtomicBoolean();

  TopologyDescriptions(
      BiFunction<String, GroupRequest, CompletionStage<GroupResponse>> groups,
      GroupContext context) {
    this.groups = groups;
    this.store = context.plugins().descriptions().orElseGet(DescriptionsInMemory::new);
    this.counters = context.counters();
  }

  /** Completes with {@link Kept} or {@link Rejected}. */
  public CompletionStage<GroupResponse> update(String groupId, Update update, byte[] description) {
    return groups
        .apply(groupId, update)
        .thenCompose(
            response ->
                response instanceof ToStore due
                    ? store
                        .set(groupId, update.topologyEpoch(), description)
                        .thenCompose(
                            failure -> stored(groupId, new Stored(due.topology(), failure)))
                    : completedFuture(response));
  }

  private CompletionStage<GroupResponse> stored(String groupId, Stored result) {
    countSet(groupId, result.failure());
    return groups
        .apply(groupId, result)
        .thenApply(
            response -> {
              if (response instanceof Rejected rejected
                  && rejected.error() == Errors.GROUP_ID_NOT_FOUND) {
                delete(groupId); // the group has ended meanwhile
              }
              return response instanceof Rejected ? response : new Kept(result.failure());
            });
  }

  private void countSet(String groupId, Failure failure) {
    count(failure == null ? Count.SET : Count.NOT_SET);
    if (failure != null) {
      LOG.warn("The topology description of group {} was not stored: {}", groupId, failure.why());
    }
  }

  /** Completes with null if the group has no description, and fails if the plugin does. */
  public CompletionStage<byte[]> find(String groupId) {
    return groups
        .apply(groupId, new Find())
        .thenCompose(
            response ->
                response instanceof Found found && found.storedEpoch() >= 0
                    ? get(groupId, found.storedEpoch())
                    : completedFuture(null));
  }

  private CompletionStage<byte[]> get(String groupId, int topologyEpoch) {
    return store
        .get(groupId, topologyEpoch)
        .whenComplete(
            (description, failure) -> {
              count(failure == null ? Count.GOT : Count.NOT_GOT);
              if (failure != null) {
                logFailure("read", groupId, failure);
              } else if (description == null) {
                groups.apply(groupId, new Gone());
              }
            });
  }

  /** Asks a group for something that may end it, and deletes its description if it says so. */
  CompletionStage<GroupResponse> askToEnd(String groupId, GroupRequest request) {
    return groups
        .apply(groupId, request)
        .thenCompose(
            response ->
                response instanceof ToDelete
                    ? deleteAndRepeat(groupId, request)
                    : completedFuture(response));
  }

  private CompletionStage<GroupResponse> deleteAndRepeat(String groupId, GroupRequest request) {
    if (request instanceof Expire) {
      count(Count.EXPIRED);
    }
    return delete(groupId)
        .thenCompose(
            isDeleted ->
                isDeleted
                    ? groups
                        .apply(groupId, new Gone())
                        .thenCompose(noted -> groups.apply(groupId, request))
                    : completedFuture(NOT_DELETED))
        .thenApply(response -> response instanceof ToDelete ? NOT_DELETED : response);
  }

  private CompletionStage<Boolean> delete(String groupId) {
    return store
        .delete(groupId)
        .handle(
            (done, failure) -> {
              count(failure == null ? Count.DELETED : Count.NOT_DELETED);
              if (failure != null) {
                logFailure("deleted", groupId, failure);
              }
              return failure == null;
            });
  }

  /**
   * Deletes the descriptions of those groups that have neither members nor offsets, one after
   * another. Then the groups can expire. It does nothing while the last call is still at work.
   */
  public void cleanUp(List<GroupView> all) {
    if (isCleaning.compareAndSet(false, true)) {
      count(Count.CLEANED);
      CompletionStage<?> done = completedFuture(null);
      for (GroupView group : all) {
        if (group.type() == GroupType.STREAMS && group.state().equals("Empty")) {
          done = done.thenCompose(last -> askToEnd(group.groupId(), new Expire()));
        }
      }
      done.whenComplete((last, failure) -> isCleaning.set(false));
    }
  }

  private void count(Count count) {
    counters.add(count);
  }

  private static void logFailure(String verb, String groupId, Throwable failure) {
    LOG.error("The topology description of group {} could not be {}.", groupId, verb, failure);
  }
}
