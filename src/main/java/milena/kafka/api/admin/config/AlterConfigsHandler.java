package milena.kafka.api.admin.config;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.common.Outcome;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.admin.config.ConfigAlterations.Asked;
import milena.kafka.api.admin.config.ConfigAlterations.Resource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;

/** AlterConfigs: replaces all settings of a resource. */
public final class AlterConfigsHandler implements ApiHandler<AlterConfigsRequestData> {
  private final ConfigAlterations alterations;

  public AlterConfigsHandler(ConfigAlterations alterations) {
    this.alterations = alterations;
  }

  @Override
  public CompletionStage<AlterConfigsResponseData> handle(
      RequestContext context, AlterConfigsRequestData request) {
    List<Resource> resources = new ArrayList<>();
    for (AlterConfigsResource resource : request.resources()) {
      List<Asked> changes = new ArrayList<>();
      for (AlterableConfig config : resource.configs()) {
        changes.add(new Asked(config.name(), LoggerChanges.SET, config.value()));
      }
      resources.add(new Resource(resource.resourceType(), resource.resourceName(), changes));
    }
    return alterations
        .alter(resources, true, request.validateOnly())
        .thenApply(outcomes -> answer(resources, outcomes));
  }

  private static AlterConfigsResponseData answer(List<Resource> resources, List<Outcome> outcomes) {
    AlterConfigsResponseData response = new AlterConfigsResponseData();
    for (int i = 0; i < resources.size(); i++) {
      response
          .responses()
          .add(
              new AlterConfigsResourceResponse()
                  .setResourceType(resources.get(i).type())
                  .setResourceName(resources.get(i).name())
                  .setErrorCode(outcomes.get(i).errorCode())
                  .setErrorMessage(outcomes.get(i).message()));
    }
    return response;
  }
}
