package milena.kafka.api.admin.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.broker.controller.Controller;
import milena.common.Outcome;
import milena.common.config.SettingsException;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.Duplicates;
import milena.kafka.api.RequestContext;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigChange.Kind;
import milena.metadata.EffectiveSettings;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles IncrementalAlterConfigs, which changes only the given settings. This broker checks what
 * it can before it asks the controller.
 *
 * @param isForAnyBroker whether it takes changes of other brokers, as a controller does
 */
record IncrementalAlterConfigsHandler(
    int nodeId,
    boolean isForAnyBroker,
    ControllerClient controller,
    EffectiveSettings settings,
    LogLevels logLevels,
    Certificates certificates,
    KeyReadiness keys,
    Executor blocking)
    implements ApiHandler<IncrementalAlterConfigsRequestData> {

  @Override
  public CompletionStage<IncrementalAlterConfigsResponseData> handle(
      RequestContext context, IncrementalAlterConfigsRequestData request) {
    return alter(request, false).thenApply(new IncrementalAlterConfigsResponseData()::setResponses);
  }

  /**
   * Returns one result for each resource, in order.
   *
   * @param replace whether the resources lose the settings that the request doesn't name
   */
  CompletionStage<List<AlterConfigsResourceResponse>> alter(
      IncrementalAlterConfigsRequestData request, boolean replace) {
    if (request.resources().stream().noneMatch(IncrementalAlterConfigsHandler::securesListeners)) {
      return alterNow(request, replace);
    }
    return CompletableFuture.completedFuture(request)
        .thenComposeAsync(all -> alterNow(all, replace), blocking)
        .thenApplyAsync(
            results -> {
              certificates.reload(); // a setting that stays the same may name a changed file
              return results;
            },
            blocking);
  }

  /** Whether the settings may name files, or refer to secrets that are kept elsewhere. */
  private static boolean securesListeners(AlterConfigsResource resource) {
    return resource.resourceType() == ConfigResource.Type.BROKER.id()
        && resource.configs().stream()
            .map(AlterableConfig::name)
            .anyMatch(name -> name.contains(".ssl.") || name.contains(".sasl."));
  }

  private CompletionStage<List<AlterConfigsResourceResponse>> alterNow(
      IncrementalAlterConfigsRequestData request, boolean replace) {
    List<AlterConfigsResourceResponse> results = new ArrayList<>();
    List<ConfigChange> forController = new ArrayList<>();
    List<AlterConfigsResourceResponse> open = new ArrayList<>();
    Set<Object> repeated = Duplicates.in(request.resources(), IncrementalAlterConfigsHandler::key);
    for (AlterConfigsResource resource : request.resources()) {
      AlterConfigsResourceResponse result =
          new AlterConfigsResourceResponse()
              .setResourceType(resource.resourceType())
              .setResourceName(resource.resourceName())
              .setErrorMessage(null);
      results.add(result);
      try {
        if (repeated.contains(key(resource))) {
          throw new InvalidRequestException("Each resource must appear at most once.");
        }
        requireSound(resource);
        if (resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.id() && !replace) {
          ConfigResources.requireNode(resource.resourceName(), nodeId, "");
          LoggerChanges.alter(logLevels, resource.configs(), request.validateOnly());
        } else {
          ConfigChange change = change(resource, replace);
          requireFitting(change, securesListeners(resource));
          forController.add(change);
          open.add(result);
        }
      } catch (ApiException e) {
        result.setErrorCode(Errors.forException(e).code()).setErrorMessage(e.getMessage());
      }
    }
    if (forController.isEmpty()) {
      return CompletableFuture.completedFuture(results);
    }
    return controller
        .<Controller.ConfigsAltered>ask(
            settings.broker().network().requestTimeoutMs(),
            replyTo -> new Controller.AlterConfigs(forController, request.validateOnly(), replyTo))
        .thenCompose(
            reply -> {
              List<ConfigChange> committed = new ArrayList<>();
              for (int i = 0; i < open.size(); i++) {
                Outcome outcome = reply.resources().get(i).outcome();
                open.get(i).setErrorCode(outcome.errorCode()).setErrorMessage(outcome.message());
                if (outcome.errorCode() == Errors.NONE.code() && !request.validateOnly()) {
                  committed.add(forController.get(i));
                }
              }
              return keys.await(committed).thenApply(ready -> results);
            });
  }

  private static Object key(AlterConfigsResource resource) {
    return List.of(resource.resourceType(), resource.resourceName());
  }

  /** Checks the change against this broker's own file, which the controller doesn't know. */
  private void requireFitting(ConfigChange change, boolean securesListeners) {
    if (change.resource().type() != ConfigResource.Type.BROKER
        || isOfOtherBroker(change.resource().name())) {
      return;
    }
    settings.judge(change).requireOk();
    if (securesListeners) {
      try {
        certificates.check(settings.after(change));
      } catch (SettingsException e) {
        throw new InvalidRequestException(e.getMessage());
      }
    }
  }

  private boolean isOfOtherBroker(String name) {
    return isForAnyBroker && name.matches("0|[1-9]\\d{0,8}") && Integer.parseInt(name) != nodeId;
  }

  private static void requireSound(AlterConfigsResource resource) {
    if (!Duplicates.in(resource.configs(), AlterableConfig::name).isEmpty()) {
      throw new InvalidRequestException("Error due to duplicate config keys");
    }
    TreeSet<String> nulls = new TreeSet<>();
    for (AlterableConfig requested : resource.configs()) {
      if (requested.value() == null && requested.configOperation() != Kind.DELETE.id()) {
        nulls.add(requested.name());
      }
    }
    if (!nulls.isEmpty()) {
      throw new InvalidRequestException(
          "Null value not supported for : " + String.join(", ", nulls));
    }
  }

  private ConfigChange change(AlterConfigsResource resource, boolean replace) {
    ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
    switch (type) {
      case BROKER -> {
        if (!resource.resourceName().isEmpty() && !isOfOtherBroker(resource.resourceName())) {
          ConfigResources.requireNode(resource.resourceName(), nodeId, "");
        }
      }
      case TOPIC, CLIENT_METRICS, GROUP -> {}
      default ->
          throw new InvalidRequestException("Unknown resource type " + resource.resourceType());
    }
    List<ConfigChange.Op> ops = new ArrayList<>();
    for (AlterableConfig requested : resource.configs()) {
      Kind kind = Kind.forId(requested.configOperation());
      if (kind == null) {
        throw new InvalidRequestException("Unknown operations type " + requested.configOperation());
      }
      ops.add(new ConfigChange.Op(requested.name(), kind, requested.value()));
    }
    return new ConfigChange(new ConfigResource(type, resource.resourceName()), replace, ops);
  }
}
