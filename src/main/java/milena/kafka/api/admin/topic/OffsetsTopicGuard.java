package milena.kafka.api.admin.topic;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.common.Outcome;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Rejects the deletion of {@code __consumer_offsets} while groups exist. A running consumer would
 * recreate the topic at once, so it could not be undeleted.
 */
record OffsetsTopicGuard(BrokerClient brokers) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  CompletionStage<Outcome> check(TopicImage topic) {
    return topic.partitions().stream()
        .map(PartitionImage::leader)
        .distinct()
        .map(this::check)
        .reduce((one, other) -> one.thenCombine(other, (first, next) -> first.ok() ? next : first))
        .orElseThrow();
  }

  private CompletionStage<Outcome> check(int coordinator) {
    if (coordinator == PartitionImage.NO_LEADER) {
      return CompletableFuture.completedFuture(rejected("one of its partitions is offline"));
    }
    return brokers
        .call(
            coordinator, new ListGroupsRequestData(), ApiKeys.LIST_GROUPS.latestVersion(), TIMEOUT)
        .handle(
            (response, failure) -> {
              if (!(response instanceof ListGroupsResponseData listed) || listed.errorCode() != 0) {
                return rejected("broker " + coordinator + " can't list its groups");
              }
              return listed.groups().isEmpty() ? Outcome.SUCCESS : rejected("groups exist");
            });
  }

  private static Outcome rejected(String reason) {
    return Outcome.of(
        Errors.POLICY_VIOLATION,
        "%s can't be deleted while %s: all committed offsets would be lost. Delete the groups first."
            .formatted(Topic.GROUP_METADATA_TOPIC_NAME, reason));
  }
}
