package milena.cli.client.groups;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import milena.cli.client.DirectBrokerClient;
import milena.client.BrokerClient;
import milena.lag.ClusterOffsets;
import milena.lag.GroupDescription;
import milena.lag.GroupListing;
import milena.lag.GroupSurvey;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.CoordinatorStrategy;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Runs a {@link GroupSurvey} for one group from outside the cluster. Unlike a node, a command must
 * look up the coordinator, and it retries until its timeout.
 */
record GroupCoordinatorClient(DirectBrokerClient brokers, String group) {
  private static final long PAUSE_MS = 100;

  /**
   * @throws KafkaException when there is no such group, or the user may not describe it
   */
  GroupDescription describe() throws InterruptedException {
    GroupDescription described =
        ask(
            (survey, coordinator) ->
                survey
                    .find(coordinator, group)
                    .thenApply(found -> found.filter(GroupCoordinatorClient::isFinal)));
    if (described.error().isFailure()) {
      throw described.error().exception();
    }
    return described;
  }

  private static boolean isFinal(GroupDescription described) {
    return !GroupSurvey.isTransient(described.error().error());
  }

  /** Returns the group's committed offsets. */
  Map<TopicPartition, Long> positions(GroupListing listed) throws InterruptedException {
    return ask(
        (survey, coordinator) ->
            survey
                .positions(
                    List.of(new GroupListing(group, listed.type(), listed.state(), coordinator)))
                .thenApply(all -> Optional.ofNullable(all.get(group))));
  }

  private <T> T ask(BiFunction<GroupSurvey, Integer, CompletionStage<Optional<T>>> question)
      throws InterruptedException {
    long endMs = System.currentTimeMillis() + brokers.timeoutMs();
    while (System.currentTimeMillis() < endMs) {
      Node coordinator = coordinator();
      if (coordinator != null) {
        BrokerClient sender = brokers.to(List.of(coordinator));
        GroupSurvey survey = new GroupSurvey(sender, new ClusterOffsets(sender, Map.of()));
        Optional<T> answer = question.apply(survey, coordinator.id()).toCompletableFuture().join();
        if (answer.isPresent()) {
          return answer.get();
        }
      }
      Thread.sleep(PAUSE_MS);
    }
    throw new TimeoutException("The group coordinator doesn't respond.");
  }

  /** Null while the group has none, or the broker that is asked fails. */
  private Node coordinator() {
    CoordinatorStrategy lookup = new CoordinatorStrategy(CoordinatorType.GROUP, new LogContext());
    CoordinatorKey key = CoordinatorKey.byGroupId(group);
    AbstractResponse answer;
    try {
      answer = brokers.ask(brokers.first(), lookup.buildRequest(Set.of(key)), brokers.timeoutMs());
    } catch (TimeoutException e) {
      return null;
    }
    Throwable refusal = lookup.handleResponse(Set.of(key), answer).failedKeys.get(key);
    if (refusal != null) {
      throw new KafkaException(refusal);
    }
    var found = ((FindCoordinatorResponse) answer).coordinators().get(0);
    return found.errorCode() == 0 ? new Node(found.nodeId(), found.host(), found.port()) : null;
  }
}
