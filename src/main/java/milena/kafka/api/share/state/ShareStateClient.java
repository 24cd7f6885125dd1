package milena.kafka.api.share.state;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.coordinator.Coordinators;
import milena.broker.share.state.ShareStateCoordinators;
import milena.broker.share.state.ShareStates;
import milena.client.BrokerClient;
import milena.client.RetryPolicy;
import milena.common.TopicIdPartition;
import milena.kafka.api.group.CoordinatorTopic;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateDecisions;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateRequest.Initialize;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Rejected;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends requests to the share coordinator of a state, on this node or another. It retries while the
 * coordinator is unreachable, as during a failover.
 */
public final class ShareStateClient implements ShareStates {
  /** Gives up before consumers do. */
  private static final RetryPolicy RETRIES = RetryPolicy.upTo(Duration.ofSeconds(15));

  private static final Set<Errors> UNREACHABLE =
      EnumSet.of(
          Errors.NOT_COORDINATOR,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.NETWORK_EXCEPTION);

  private final int nodeId;
  private final ImageSource images;
  private final CoordinatorTopic topic;
  private final ShareStateCoordinators local;
  private final RemoteShareStates remote;

  /**
   * @param topic is created with the first state
   */
  public ShareStateClient(
      int nodeId,
      ImageSource images,
      CoordinatorTopic topic,
      ShareStateCoordinators local,
      BrokerClient brokers) {
    this.nodeId = nodeId;
    this.images = images;
    this.topic = topic;
    this.local = local;
    this.remote = new RemoteShareStates(brokers);
  }

  @Override
  public CompletionStage<ShareStateResponse> ask(SharePartitionKey key, ShareStateRequest request) {
    return RETRIES
        .retryWhile(() -> askOnce(key, request), response -> isRetriable(key, response.error()))
        .thenApply(
            last ->
                isRetriable(key, last.error())
                    ? new Rejected(Errors.COORDINATOR_NOT_AVAILABLE)
                    : last);
  }

  /** Another node may learn later than this one that the partition exists. */
  private boolean isRetriable(SharePartitionKey key, Errors error) {
    return UNREACHABLE.contains(error)
        || error == Errors.UNKNOWN_TOPIC_OR_PARTITION && exists(key.partition());
  }

  private CompletionStage<ShareStateResponse> askOnce(
      SharePartitionKey key, ShareStateRequest request) {
    TopicImage states = images.current().topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    if (states == null) {
      return request instanceof Initialize
          ? topic.create().thenApply(created -> new Rejected(Errors.COORDINATOR_NOT_AVAILABLE))
          : CompletableFuture.completedFuture(ShareStateDecisions.ofNothing(request));
    }
    int broker = Coordinators.brokerFor(key.coordinatorKey(), states);
    if (broker == PartitionImage.NO_LEADER) {
      return CompletableFuture.completedFuture(new Rejected(Errors.COORDINATOR_NOT_AVAILABLE));
    }
    return broker == nodeId ? askHere(key, request) : remote.ask(broker, key, request);
  }

  /** Asks a coordinator on this node, once. Rejects requests about partitions that don't exist. */
  CompletionStage<ShareStateResponse> askHere(SharePartitionKey key, ShareStateRequest request) {
    return exists(key.partition())
        ? local.ask(key.coordinatorKey(), request)
        : CompletableFuture.completedFuture(new Rejected(Errors.UNKNOWN_TOPIC_OR_PARTITION));
  }

  private boolean exists(TopicIdPartition partition) {
    return images.current().partition(partition) != null;
  }
}
