package milena.kafka.api.admin.cluster;

import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.common.Keyed;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.ListenerView;
import milena.kafka.api.RequestContext;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeCluster, which returns the cluster's id and brokers, including fenced ones on
 * request.
 */
public record DescribeClusterHandler(int nodeId, ImageSource images)
    implements ApiHandler<DescribeClusterRequestData> {
  static final byte BROKERS = 1;
  static final byte CONTROLLERS = 2;

  @Override
  public CompletionStage<DescribeClusterResponseData> handle(
      RequestContext context, DescribeClusterRequestData request) {
    return CompletableFuture.completedFuture(respond(context, request));
  }

  private DescribeClusterResponseData respond(
      RequestContext context, DescribeClusterRequestData request) {
    if (request.endpointType() == CONTROLLERS) {
      return rejected(
          Errors.MISMATCHED_ENDPOINT_TYPE,
          "The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type"
              + " CONTROLLER");
    }
    if (request.endpointType() != BROKERS) {
      return rejected(
          Errors.UNSUPPORTED_ENDPOINT_TYPE,
          "Unsupported endpoint type " + (request.endpointType() & 0xff));
    }
    ListenerView view = new ListenerView(images.current(), context.listenerName());
    Stream<BrokerImage> brokers =
        request.includeFencedBrokers()
            ? view.image().brokers().values().stream()
                .sorted(Comparator.comparingInt(BrokerImage::id))
            : view.liveBrokers().stream();
    return described(
        request,
        view.image(),
        view.controllerId(nodeId),
        brokers.map(broker -> node(broker, broker.listeners().get(view.listener()))));
  }

  private static DescribeClusterBroker node(BrokerImage broker, Endpoint endpoint) {
    return new DescribeClusterBroker()
        .setBrokerId(broker.id())
        .setHost(endpoint == null ? "" : endpoint.host())
        .setPort(endpoint == null ? -1 : endpoint.port())
        .setRack(broker.rack().orElse(null))
        .setIsFenced(broker.fenced());
  }

  /** The response with the nodes of the type that the request names. */
  static DescribeClusterResponseData described(
      DescribeClusterRequestData request,
      ClusterImage image,
      int controllerId,
      Stream<DescribeClusterBroker> nodes) {
    DescribeClusterResponseData response =
        new DescribeClusterResponseData()
            .setEndpointType(request.endpointType())
            .setClusterId(image.clusterId().orElse(""))
            .setControllerId(controllerId);
    nodes.forEach(entry -> Keyed.add(response.brokers(), entry));
    return request.includeClusterAuthorizedOperations()
        ? response.setClusterAuthorizedOperations(AuthorizedOperations.CLUSTER)
        : response;
  }

  static DescribeClusterResponseData rejected(Errors error, String message) {
    return new DescribeClusterResponseData().setErrorCode(error.code()).setErrorMessage(message);
  }
}
