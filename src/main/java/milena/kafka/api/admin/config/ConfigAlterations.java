package milena.kafka.api.admin.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.broker.controller.Controller;
import milena.common.Outcome;
import milena.common.config.SettingsException;
import milena.kafka.api.ControllerClient;
import milena.metadata.ConfigChange;
import milena.metadata.EffectiveSettings;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;

/** Changes settings for both APIs. This broker checks what it can before it asks the controller. */
public final class ConfigAlterations {
  private final int nodeId;
  private final boolean isForAnyBroker;
  private final ControllerClient controller;
  private final EffectiveSettings settings;
  private final LoggerChanges loggers;
  private final Certificates certificates;
  private final Executor blocking;

  /**
   * @param isForAnyBroker whether it takes changes of other brokers, as a controller does
   */
  public ConfigAlterations(
      int nodeId,
      boolean isForAnyBroker,
      ControllerClient controller,
      EffectiveSettings settings,
      LogLevels logLevels,
      Certificates certificates,
      Executor blocking) {
    this.nodeId = nodeId;
    this.isForAnyBroker = isForAnyBroker;
    this.controller = controller;
    this.settings = settings;
    this.loggers = new LoggerChanges(logLevels);
    this.certificates = certificates;
    this.blocking = blocking;
  }

  /** A change from the client, with an unchecked operation code. */
  record Asked(String name, byte operation, String value) {}

  /** All changes of one resource. */
  record Resource(byte type, String name, List<Asked> changes) {}

  /** One outcome for each resource, in order. */
  CompletionStage<List<Outcome>> alter(
      List<Resource> resources, boolean replace, boolean validateOnly) {
    if (resources.stream().noneMatch(ConfigAlterations::securesListeners)) {
      return alterNow(resources, replace, validateOnly);
    }
    return CompletableFuture.completedFuture(resources)
        .thenComposeAsync(all -> alterNow(all, replace, validateOnly), blocking)
        .thenApplyAsync(
            outcomes -> {
              certificates.reload(); // a setting that stays the same may name a changed file
              return outcomes;
            },
            blocking);
  }

  /** Whether the settings may name files, or refer to secrets that are kept elsewhere. */
  private static boolean securesListeners(Resource resource) {
    return resource.type() == ConfigResource.Type.BROKER.id()
        && resource.changes().stream()
            .map(Asked::name)
            .anyMatch(name -> name.contains(".ssl.") || name.contains(".sasl."));
  }

  private CompletionStage<List<Outcome>> alterNow(
      List<Resource> resources, boolean replace, boolean validateOnly) {
    Outcome[] outcomes = new Outcome[resources.size()];
    List<ConfigChange> forController = new ArrayList<>();
    List<Integer> places = new ArrayList<>();
    Set<Resource> repeated = repeated(resources);
    for (int i = 0; i < outcomes.length; i++) {
      Resource resource = resources.get(i);
      try {
        if (repeated.contains(new Resource(resource.type(), resource.name(), List.of()))) {
          throw new InvalidRequestException("Each resource must appear at most once.");
        }
        requireSound(resource);
        if (resource.type() == ConfigResource.Type.BROKER_LOGGER.id() && !replace) {
          ConfigResources.requireNode(resource.name(), nodeId, "");
          loggers.alter(resource.changes(), validateOnly);
          outcomes[i] = Outcome.SUCCESS;
        } else {
          ConfigChange change = change(resource, replace);
          Outcome outcome = judge(change, securesListeners(resource));
          if (outcome.ok()) {
            forController.add(change);
            places.add(i);
          } else {
            outcomes[i] = outcome;
          }
        }
      } catch (ApiException e) {
        outcomes[i] = Outcome.of(Errors.forException(e), e.getMessage());
      }
    }
    if (forController.isEmpty()) {
      return CompletableFuture.completedFuture(List.of(outcomes));
    }
    return controller
        .<Controller.ConfigsAltered>ask(
            settings.broker().network().requestTimeoutMs(),
            replyTo -> new Controller.AlterConfigs(forController, validateOnly, replyTo))
        .thenApply(
            reply -> {
              for (int i = 0; i < places.size(); i++) {
                outcomes[places.get(i)] = reply.resources().get(i).outcome();
              }
              return List.of(outcomes);
            });
  }

  /** Checks the change against this broker's own file, which the controller doesn't know. */
  private Outcome judge(ConfigChange change, boolean securesListeners) {
    if (change.resource().type() != ConfigResource.Type.BROKER
        || isOfOtherBroker(change.resource().name())) {
      return Outcome.SUCCESS;
    }
    Outcome outcome = settings.judge(change);
    if (outcome.ok() && securesListeners) {
      try {
        certificates.check(settings.after(change));
      } catch (SettingsException e) {
        return Outcome.of(Errors.INVALID_REQUEST, e.getMessage());
      }
    }
    return outcome;
  }

  private boolean isOfOtherBroker(String name) {
    return isForAnyBroker && name.matches("0|[1-9]\\d{0,8}") && Integer.parseInt(name) != nodeId;
  }

  private static Set<Resource> repeated(List<Resource> resources) {
    Set<Resource> seen = new HashSet<>();
    Set<Resource> repeated = new HashSet<>();
    for (Resource resource : resources) {
      Resource bare = new Resource(resource.type(), resource.name(), List.of());
      if (!seen.add(bare)) {
        repeated.add(bare);
      }
    }
    return repeated;
  }

  private static void requireSound(Resource resource) {
    Map<String, Asked> byName = new HashMap<>();
    TreeSet<String> nulls = new TreeSet<>();
    for (Asked asked : resource.changes()) {
      if (byName.put(asked.name(), asked) != null) {
        throw new InvalidRequestException("Error due to duplicate config keys");
      }
      if (asked.value() == null && asked.operation() != LoggerChanges.DELETE) {
        nulls.add(asked.name());
      }
    }
    if (!nulls.isEmpty()) {
      throw new InvalidRequestException(
          "Null value not supported for : " + String.join(", ", nulls));
    }
  }

  private ConfigChange change(Resource resource, boolean replace) {
    ConfigResource.Type type = ConfigResource.Type.forId(resource.type());
    switch (type) {
      case BROKER -> {
        if (!resource.name().isEmpty() && !isOfOtherBroker(resource.name())) {
          ConfigResources.requireNode(resource.name(), nodeId, "");
        }
      }
      case TOPIC -> {
        if (resource.name().isEmpty()) {
          throw new InvalidRequestException("Default topic resources are not allowed.");
        }
      }
      case CLIENT_METRICS, GROUP -> {}
      default -> throw new InvalidRequestException("Unknown resource type " + resource.type());
    }
    List<ConfigChange.Op> ops = new ArrayList<>();
    for (Asked asked : resource.changes()) {
      ops.add(new ConfigChange.Op(asked.name(), kind(asked), asked.value()));
    }
    return new ConfigChange(new ConfigResource(type, resource.name()), replace, ops);
  }

  private static ConfigChange.Kind kind(Asked asked) {
    return switch (asked.operation()) {
      case LoggerChanges.SET -> ConfigChange.Kind.SET;
      case LoggerChanges.DELETE -> ConfigChange.Kind.DELETE;
      case LoggerChanges.APPEND -> ConfigChange.Kind.APPEND;
      case LoggerChanges.SUBTRACT -> ConfigChange.Kind.SUBTRACT;
      default -> throw new InvalidRequestException("Unknown operations type " + asked.operation());
    };
  }
}
