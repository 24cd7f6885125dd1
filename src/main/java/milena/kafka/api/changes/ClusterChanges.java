package milena.kafka.api.changes;

import java.util.Objects;
import milena.common.SinceKafka;
import milena.common.TaggedField;
import milena.common.config.BrokerSettings;
import milena.common.config.Setting;
import milena.metadata.ConfigChange.Kind;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;

/** Describes the changes of settings, features and nodes. */
public final class ClusterChanges {

  private ClusterChanges() {}

  public static void settingsReplaced(
      AlterConfigsRequestData request, AlterConfigsResponseData response, Changes to) {
    for (var result : response.responses()) {
      var requested = request.resources().find(result.resourceType(), result.resourceName());
      if (requested != null && !request.validateOnly()) {
        String settings =
            Changes.list(
                requested.configs().stream()
                    .map(
                        each ->
                            each.name()
                                + "="
                                + shown(result.resourceType(), each.name(), each.value())));
        to.add(
            result.errorCode(),
            "replaced the settings of %s by %s",
            resource(result.resourceType(), result.resourceName()),
            settings.isEmpty() ? "the defaults" : settings);
      }
    }
  }

  public static void settingsChanged(
      IncrementalAlterConfigsRequestData request,
      IncrementalAlterConfigsResponseData response,
      Changes to) {
    for (var result : response.responses()) {
      var requested = request.resources().find(result.resourceType(), result.resourceName());
      if (requested != null && !request.validateOnly()) {
        to.add(
            result.errorCode(),
            "changed the settings of %s: %s",
            resource(result.resourceType(), result.resourceName()),
            Changes.list(
                requested.configs().stream().map(each -> change(result.resourceType(), each))));
      }
    }
  }

  private static String change(
      byte type, IncrementalAlterConfigsRequestData.AlterableConfig setting) {
    String value = shown(type, setting.name(), setting.value());
    return setting.name()
        + switch (Objects.requireNonNullElse(Kind.forId(setting.configOperation()), Kind.SET)) {
          case DELETE -> " removed";
          case APPEND -> "+=" + value;
          case SUBTRACT -> "-=" + value;
          default -> "=" + value;
        };
  }

  /** Only brokers have secret settings. Those of plugins are unknown, and may be secret. */
  private static String shown(byte type, String name, String value) {
    Setting known = BrokerSettings.find(name);
    return type == ConfigResource.Type.BROKER.id() && (known == null || known.isSensitive())
        ? "[hidden]"
        : value;
  }

  private static String resource(byte type, String name) {
    return switch (ConfigResource.Type.forId(type)) {
      case BROKER -> name.isEmpty() ? "all brokers" : "broker " + name;
      case BROKER_LOGGER -> "the loggers of broker " + name;
      default -> "the " + Changes.word(ConfigResource.Type.forId(type)) + " " + Changes.cut(name);
    };
  }

  public static void featuresChanged(
      UpdateFeaturesRequestData request, UpdateFeaturesResponseData response, Changes to) {
    if (TaggedField.ACCEPT_ROLLBACK.isIn(response)
        && TaggedField.ACCEPT_ROLLBACK.getLongs(request)[0] != 0) {
      to.add(response.errorCode(), "accepted the rollback of the metadata");
    }
    for (var feature : request.featureUpdates()) {
      var result = response.results().find(feature.feature());
      if (!request.validateOnly()) {
        to.add(
            result == null || response.errorCode() != 0 ? response.errorCode() : result.errorCode(),
            "set the feature %s to level %d",
            feature.feature(),
            feature.maxVersionLevel());
      }
    }
  }

  public static void voterAdded(
      AddRaftVoterRequestData request, AddRaftVoterResponseData response, Changes to) {
    to.add(response.errorCode(), "added controller %d to the voters", request.voterId());
  }

  public static void voterRemoved(
      RemoveRaftVoterRequestData request, RemoveRaftVoterResponseData response, Changes to) {
    to.add(response.errorCode(), "removed controller %d from the voters", request.voterId());
  }

  public static void unregistered(
      UnregisterBrokerRequestData request, UnregisterBrokerResponseData response, Changes to) {
    to.add(response.errorCode(), "unregistered broker %d", request.brokerId());
  }

  @SinceKafka("4.4")
  public static void controllerUnregistered(
      UnregisterControllerRequestData request,
      UnregisterControllerResponseData response,
      Changes to) {
    to.add(response.errorCode(), "unregistered controller %d", request.controllerId());
  }
}
