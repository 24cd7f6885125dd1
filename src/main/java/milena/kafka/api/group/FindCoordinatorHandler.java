package milena.kafka.api.group;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import milena.broker.coordinator.Coordinators;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ListenerView;
import milena.kafka.api.RequestContext;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.share.state.SharePartitionKey;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/**
 * Handles FindCoordinator, which returns the leader of the partition that stores a group, a
 * transactional id or a share group's state. Creates the topic if necessary.
 *
 * @param refusesConnections whether this broker is down, though the controller has not replaced it
 *     yet. Producers that are told of it ask again thousands of times a second.
 */
public record FindCoordinatorHandler(
    ImageSource images,
    CoordinatorTopic offsets,
    CoordinatorTopic transactions,
    CoordinatorTopic shareStates,
    IntPredicate refusesConnections)
    implements ApiHandler<FindCoordinatorRequestData> {
  private static final short WITH_SHARE_GROUPS = 6;
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final byte SHARE = 2;

  @Override
  public CompletionStage<FindCoordinatorResponseData> handle(
      RequestContext context, FindCoordinatorRequestData request) {
    CoordinatorTopic topic = topicFor(context, request.keyType());
    boolean mustMake = topic != null && images.current().topic(topic.name()) == null;
    return mustMake
        ? topic.create().thenApply(made -> respond(context, request))
        : CompletableFuture.completedFuture(respond(context, request));
  }

  /** Returns null for other types. */
  private CoordinatorTopic topicFor(RequestContext context, byte keyType) {
    return switch (keyType) {
      case GROUP -> offsets;
      case TRANSACTION -> transactions;
      case SHARE -> context.apiVersion() < WITH_SHARE_GROUPS ? null : shareStates;
      default -> null;
    };
  }

  private FindCoordinatorResponseData respond(
      RequestContext context, FindCoordinatorRequestData request) {
    ListenerView view = new ListenerView(images.current(), context.listenerName());
    CoordinatorTopic stored = topicFor(context, request.keyType());
    if (context.apiVersion() >= FindCoordinatorRequest.MIN_BATCHED_VERSION) {
      List<Coordinator> found =
          request.coordinatorKeys().stream().map(key -> find(view, stored, key)).toList();
      return new FindCoordinatorResponseData().setCoordinators(found);
    }
    Coordinator found = find(view, stored, request.key());
    return new FindCoordinatorResponseData()
        .setErrorCode(found.errorCode())
        .setErrorMessage(found.errorMessage())
        .setNodeId(found.nodeId())
        .setHost(found.host())
        .setPort(found.port());
  }

  /**
   * @param stored null if the request names no known type
   */
  private Coordinator find(ListenerView view, CoordinatorTopic stored, String key) {
    if (stored == null || stored == shareStates && !SharePartitionKey.isValid(key)) {
      return failed(key, Errors.INVALID_REQUEST);
    }
    ClusterImage image = view.image();
    TopicImage topic = image.topic(stored.name());
    if (topic == null || topic.partitions().isEmpty()) {
      String why = stored.obstacle();
      Errors error = Errors.COORDINATOR_NOT_AVAILABLE;
      return failed(key, error).setErrorMessage(why.isEmpty() ? error.message() : why);
    }
    int partition = Coordinators.partitionFor(key, topic.partitions().size());
    int leader = topic.partition(partition).leader();
    Optional<Endpoint> endpoint =
        refusesConnections.test(leader) ? Optional.empty() : view.endpoint(leader);
    return endpoint
        .map(
            at ->
                new Coordinator()
                    .setKey(key)
                    .setNodeId(leader)
                    .setHost(at.host())
                    .setPort(at.port()))
        .orElseGet(() -> failed(key, Errors.COORDINATOR_NOT_AVAILABLE));
  }

  private static Coordinator failed(String key, Errors error) {
    return FindCoordinatorResponse.prepareCoordinatorResponse(error, key, Node.noNode());
  }
}
