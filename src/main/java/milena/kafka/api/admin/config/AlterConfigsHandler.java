package milena.kafka.api.admin.config;

import java.util.concurrent.CompletionStage;
import milena.common.Keyed;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ConfigChange.Kind;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;

/**
 * Handles AlterConfigs, which replaces all settings of a resource. It is served as the newer API's
 * SET.
 */
record AlterConfigsHandler(IncrementalAlterConfigsHandler incremental)
    implements ApiHandler<AlterConfigsRequestData> {
  @Override
  public CompletionStage<AlterConfigsResponseData> handle(
      RequestContext context, AlterConfigsRequestData request) {
    IncrementalAlterConfigsRequestData changes =
        new IncrementalAlterConfigsRequestData().setValidateOnly(request.validateOnly());
    request.resources().forEach(resource -> Keyed.add(changes.resources(), changes(resource)));
    return incremental
        .alter(changes, true)
        .thenApply(
            results ->
                new AlterConfigsResponseData()
                    .setResponses(results.stream().map(AlterConfigsHandler::result).toList()));
  }

  private static AlterConfigsResource changes(
      AlterConfigsRequestData.AlterConfigsResource requested) {
    AlterConfigsResource resource =
        new AlterConfigsResource()
            .setResourceType(requested.resourceType())
            .setResourceName(requested.resourceName());
    for (AlterConfigsRequestData.AlterableConfig config : requested.configs()) {
      Keyed.add(
          resource.configs(),
          new AlterableConfig()
              .setName(config.name())
              .setConfigOperation(Kind.SET.id())
              .setValue(config.value()));
    }
    return resource;
  }

  private static AlterConfigsResourceResponse result(
      IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse result) {
    return new AlterConfigsResourceResponse()
        .setResourceType(result.resourceType())
        .setResourceName(result.resourceName())
        .setErrorCode(result.errorCode())
        .setErrorMessage(result.errorMessage());
  }
}
