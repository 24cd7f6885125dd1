package milena.kafka.api.admin.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.common.config.QuorumConfig.Address;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Handles DescribeCluster on a controller listener, where tools use it to find the active
 * controller (KIP-919).
 *
 * @param authorizer empty if everybody may do everything
 * @param controllers finds the controllers by listener name
 */
public record DescribeControllersHandler(
    ImageSource images, Optional<Authorizer> authorizer, Function<String, Controllers> controllers)
    implements ApiHandler<DescribeClusterRequestData> {

  /** As in Kafka, only administrators get this far at a controller. */
  private static final List<Action> ALTER =
      List.of(
          new Action(
              AclOperation.ALTER,
              new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
              1,
              true,
              true));

  /**
   * The controllers that a client can reach.
   *
   * @param active the id of the one to ask; -1 if there is none
   */
  public record Controllers(Map<Integer, Address> addresses, int active) {}

  @Override
  public CompletionStage<DescribeClusterResponseData> handle(
      RequestContext context, DescribeClusterRequestData request) {
    if (authorizer.isPresent()
        && !authorizer
            .get()
            .authorize(context, ALTER)
            .equals(List.of(AuthorizationResult.ALLOWED))) {
      return CompletableFuture.failedFuture(
          new ClusterAuthorizationException(
              "Tools need the permission ALTER on the cluster at a controller's port."));
    }

    if (request.endpointType() != DescribeClusterHandler.CONTROLLERS) {
      boolean wantsBrokers = request.endpointType() == DescribeClusterHandler.BROKERS;
      Errors error =
          context.apiVersion() == 0
              ? Errors.INVALID_REQUEST
              : wantsBrokers ? Errors.MISMATCHED_ENDPOINT_TYPE : Errors.UNSUPPORTED_ENDPOINT_TYPE;
      return CompletableFuture.completedFuture(
          DescribeClusterHandler.rejected(
              error,
              "This port is a controller's. Use --bootstrap-controller, or name a broker's port."));
    }
    Controllers known = controllers.apply(context.listenerName());
    return CompletableFuture.completedFuture(
        DescribeClusterHandler.described(
            request,
            images.current(),
            known.addresses().containsKey(known.active()) ? known.active() : -1,
            known.addresses().entrySet().stream()
                .map(each -> node(each.getKey(), each.getValue()))));
  }

  private static DescribeClusterBroker node(int id, Address at) {
    return new DescribeClusterBroker().setBrokerId(id).setHost(at.host()).setPort(at.port());
  }
}
