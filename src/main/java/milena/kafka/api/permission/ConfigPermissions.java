package milena.kafka.api.permission;

import java.util.function.BiFunction;
import java.util.function.Function;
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
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Authorizes the configuration APIs. Topic and group settings need a permission on the topic or
 * group, and all others on the cluster.
 */
public final class ConfigPermissions {
  private ConfigPermissions() {}

  public static PermissionCheck<DescribeConfigsRequestData, DescribeConfigsResponseData>
      describe() {
    return each(
        AclOperation.DESCRIBE_CONFIGS,
        ItemList.plain(
            DescribeConfigsRequestData::resources,
            DescribeConfigsResponseData::results,
            DescribeConfigsResponseData::setResults),
        item -> resource(item.resourceType(), item.resourceName()),
        (resource, error) ->
            new DescribeConfigsResult()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name())
                .setErrorCode(error.code())
                .setErrorMessage(error.message()));
  }

  public static PermissionCheck<AlterConfigsRequestData, AlterConfigsResponseData> alter() {
    return each(
        AclOperation.ALTER_CONFIGS,
        ItemList.plain(
            AlterConfigsRequestData::resources,
            AlterConfigsResponseData::responses,
            AlterConfigsResponseData::setResponses),
        item -> resource(item.resourceType(), item.resourceName()),
        (resource, error) ->
            new AlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name())
                .setErrorCode(error.code())
                .setErrorMessage(error.message()));
  }

  public static PermissionCheck<
          IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData>
      alterIncrementally() {
    return each(
        AclOperation.ALTER_CONFIGS,
        ItemList.plain(
            IncrementalAlterConfigsRequestData::resources,
            IncrementalAlterConfigsResponseData::responses,
            IncrementalAlterConfigsResponseData::setResponses),
        item -> resource(item.resourceType(), item.resourceName()),
        (resource, error) ->
            new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name())
                .setErrorCode(error.code())
                .setErrorMessage(error.message()));
  }

  private static <Q extends ApiMessage, R extends ApiMessage, I, A> PermissionCheck<Q, R> each(
      AclOperation operation,
      ItemList<Q, R, I, A> list,
      Function<I, ConfigResource> resource,
      BiFunction<ConfigResource, Errors, A> response) {
    Function<ResourceType, ItemRule<I>> of =
        type ->
            ItemRule.need(
                operation, type, resource.andThen(its -> owner(its) == type ? name(its) : null));
    ItemRule<I> rule =
        of.apply(ResourceType.TOPIC)
            .and(of.apply(ResourceType.GROUP))
            .and(of.apply(ResourceType.CLUSTER));
    return list.rejectWith(rule, (item, error) -> response.apply(resource.apply(item), error));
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
