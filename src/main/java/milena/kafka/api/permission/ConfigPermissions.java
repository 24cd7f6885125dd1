package milena.kafka.api.permission;

import static milena.kafka.api.permission.PermissionCheck.joined;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import milena.kafka.api.permission.PermissionCheck.Refused;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Permissions for the APIs that show and change settings. Those of topics and groups belong to
 * them, all others to the cluster.
 */
public final class ConfigPermissions {
  private ConfigPermissions() {}

  public static PermissionCheck<DescribeConfigsRequestData, DescribeConfigsResponseData>
      describe() {
    return each(
        AclOperation.DESCRIBE_CONFIGS,
        DescribeConfigsRequestData::resources,
        resource -> resource(resource.resourceType(), resource.resourceName()),
        (response, forbidden) ->
            response.setResults(
                joined(
                    response.results(),
                    forbidden,
                    (resource, error) ->
                        new DescribeConfigsResult()
                            .setResourceType(resource.type().id())
                            .setResourceName(resource.name())
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()))));
  }

  public static PermissionCheck<AlterConfigsRequestData, AlterConfigsResponseData> alter() {
    return each(
        AclOperation.ALTER_CONFIGS,
        AlterConfigsRequestData::resources,
        resource -> resource(resource.resourceType(), resource.resourceName()),
        (response, forbidden) ->
            response.setResponses(
                joined(
                    response.responses(),
                    forbidden,
                    (resource, error) ->
                        new AlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(resource.type().id())
                            .setResourceName(resource.name())
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()))));
  }

  public static PermissionCheck<
          IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData>
      alterIncrementally() {
    return each(
        AclOperation.ALTER_CONFIGS,
        IncrementalAlterConfigsRequestData::resources,
        resource -> resource(resource.resourceType(), resource.resourceName()),
        (response, forbidden) ->
            response.setResponses(
                joined(
                    response.responses(),
                    forbidden,
                    (resource, error) ->
                        new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(resource.type().id())
                            .setResourceName(resource.name())
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()))));
  }

  private static <Q extends ApiMessage, R extends ApiMessage, I> PermissionCheck<Q, R> each(
      AclOperation operation,
      Function<Q, ? extends Collection<I>> items,
      Function<I, ConfigResource> resource,
      BiConsumer<R, List<Refused<ConfigResource>>> refuse) {
    return (access, request, handler) -> {
      List<Refused<ConfigResource>> forbidden = new ArrayList<>();
      for (ResourceType type :
          List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER)) {
        PermissionCheck.takeForbidden(
                access,
                operation,
                type,
                items.apply(request),
                item -> owner(resource.apply(item)) == type ? name(resource.apply(item)) : null)
            .forEach(
                each -> forbidden.add(new Refused<>(resource.apply(each.item()), each.error())));
      }
      return PermissionCheck.withRefused(handler.apply(request), forbidden, refuse);
    };
  }

  private static ConfigResource resource(byte type, String name) {
    return new ConfigResource(ConfigResource.Type.forId(type), name);
  }

  private static ResourceType owner(ConfigResource resource) {
    return switch (resource.type()) {
      case TOPIC -> ResourceType.TOPIC;
      case GROUP -> ResourceType.GROUP;
      default -> ResourceType.CLUSTER;
    };
  }

  private static String name(ConfigResource resource) {
    return owner(resource) == ResourceType.CLUSTER ? Resource.CLUSTER_NAME : resource.name();
  }
}
