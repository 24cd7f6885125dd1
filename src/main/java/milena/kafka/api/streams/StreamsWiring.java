package milena.kafka.api.streams;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import milena.broker.group.GroupCoordinators;
import milena.common.SinceKafka;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.RequestContext;
import milena.kafka.api.admin.topic.TopicWiring;
import milena.kafka.api.group.GroupProtocols;
import milena.kafka.api.permission.Access;
import milena.kafka.api.permission.StreamsPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Time;

/** Wires the APIs for streams groups (KIP-1071). */
public final class StreamsWiring {

  private StreamsWiring() {}

  public static List<Api<?>> apis(
      ApiParts parts, GroupCoordinators groups, GroupProtocols protocols) {
    InternalTopicCreation topics =
        new InternalTopicCreation(
            TopicWiring.createTopics(parts),
            (context, names) -> creatable(parts, context, names),
            Time.SYSTEM::hiResClockMs);
    List<Api<?>> apis = new ArrayList<>();
    apis.add(
        Api.of(
            ApiSpec.STREAMS_GROUP_HEARTBEAT,
            new StreamsGroupHeartbeatHandler(groups, protocols, topics),
            StreamsPermissions::heartbeat));
    apis.add(
        Api.of(
            ApiSpec.STREAMS_GROUP_DESCRIBE,
            new StreamsGroupDescribeHandler(groups, protocols),
            StreamsPermissions::describe));
    if (ApiSpec.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.isInLibrary()) {
      apis.add(descriptionUpdate(groups, protocols));
    }
    return apis;
  }

  @SinceKafka("4.4")
  private static Api<?> descriptionUpdate(GroupCoordinators groups, GroupProtocols protocols) {
    return Api.of(
        ApiSpec.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
        new TopologyDescriptionUpdateHandler(groups, protocols),
        () ->
            (access, request, handler) -> {
              protocols.requireStreamsGroups(); // this error comes first
              access.require(AclOperation.READ, ResourceType.GROUP, request.groupId());
              return handler.apply(request);
            });
  }

  private static Set<String> creatable(ApiParts parts, RequestContext context, List<String> names) {
    return parts
        .authorizer()
        .map(authorizer -> new Access(authorizer, context))
        .filter(access -> !access.allowsOnCluster(AclOperation.CREATE))
        .map(access -> access.allowed(AclOperation.CREATE, ResourceType.TOPIC, names))
        .orElseGet(() -> Set.copyOf(names));
  }
}
