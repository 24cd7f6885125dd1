package milena.kafka.api.admin.config;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ListConfigResources (KIP-1142), which lists all resources with settings. Version 0
 * returns only client metrics subscriptions.
 */
record ListConfigResourcesHandler(ImageSource images)
    implements ApiHandler<ListConfigResourcesRequestData> {
  private static final List<Byte> ALL =
      List.of(
          Type.TOPIC.id(),
          Type.BROKER.id(),
          Type.BROKER_LOGGER.id(),
          Type.CLIENT_METRICS.id(),
          Type.GROUP.id());

  @Override
  public CompletionStage<ListConfigResourcesResponseData> handle(
      RequestContext context, ListConfigResourcesRequestData request) {
    ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
    Set<Byte> types =
        new TreeSet<>(
            context.apiVersion() == 0
                ? List.of(Type.CLIENT_METRICS.id())
                : request.resourceTypes().isEmpty() ? ALL : request.resourceTypes());
    if (!ALL.containsAll(types)) {
      return CompletableFuture.completedFuture(
          response.setErrorCode(Errors.UNSUPPORTED_VERSION.code()));
    }
    for (byte type : types) {
      for (String name : names(images.current(), Type.forId(type))) {
        response
            .configResources()
            .add(new ConfigResource().setResourceType(type).setResourceName(name));
      }
    }
    return CompletableFuture.completedFuture(response);
  }

  private static Set<String> names(ClusterImage image, Type type) {
    Set<String> names = new TreeSet<>();
    switch (type) {
      case TOPIC -> names.addAll(image.topicIds().keySet());
      case BROKER, BROKER_LOGGER ->
          image.brokers().keySet().forEach(id -> names.add(Integer.toString(id)));
      case CLIENT_METRICS, GROUP ->
          image.configs().keySet().stream()
              .filter(resource -> resource.type() == type)
              .forEach(resource -> names.add(resource.name()));
      default -> {}
    }
    return names;
  }
}
