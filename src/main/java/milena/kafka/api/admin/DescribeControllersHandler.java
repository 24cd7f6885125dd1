package milena.kafka.api.admin;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.common.config.QuorumConfig.Address;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * DescribeCluster at a controller listener: tools find the active controller by it (KIP-919).
 *
 * @param controllers tells by the name of the listener
 */
public record DescribeControllersHandler(
    ImageSource images, Function<String, Controllers> controllers)
    implements ApiHandler<DescribeClusterRequestData> {

  /**
   * The controllers that a client can reach.
   *
   * @param active the id of the one to ask; -1 if there is none
   */
  public record Controllers(Map<Integer, Address> addresses, int active) {}

  @Override
  public ApiKeys api() {
    return ApiKeys.DESCRIBE_CLUSTER;
  }

  @Override
  public CompletionStage<DescribeClusterResponseData> handle(
      RequestContext context, DescribeClusterRequestData request) {
    DescribeClusterResponseData response = new DescribeClusterResponseData();
    if (request.endpointType() != DescribeClusterHandler.CONTROLLERS) {
      boolean wantsBrokers = request.endpointType() == DescribeClusterHandler.BROKERS;
      Errors error =
          context.apiVersion() == 0
              ? Errors.INVALID_REQUEST
              : wantsBrokers ? Errors.MISMATCHED_ENDPOINT_TYPE : Errors.UNSUPPORTED_ENDPOINT_TYPE;
      response
          .setErrorCode(error.code())
          .setErrorMessage(
              "This port is a controller's. Use --bootstrap-controller, or name a broker's port.");
      return CompletableFuture.completedFuture(response);
    }
    Controllers known = controllers.apply(context.listenerName());
    response
        .setEndpointType(DescribeClusterHandler.CONTROLLERS)
        .setClusterId(images.current().clusterId().orElse(""))
        .setControllerId(known.addresses().containsKey(known.active()) ? known.active() : -1);
    known
        .addresses()
        .forEach(
            (id, at) ->
                response
                    .brokers()
                    .add(
                        new DescribeClusterBroker()
                            .setBrokerId(id)
                            .setHost(at.host())
                            .setPort(at.port())));
    if (request.includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(AuthorizedOperations.CLUSTER);
    }
    return CompletableFuture.completedFuture(response);
  }
}
