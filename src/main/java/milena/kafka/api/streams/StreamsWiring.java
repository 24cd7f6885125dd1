package milena.kafka.api.streams;

import java.util.List;
import java.util.Set;
import milena.broker.group.GroupCoordinators;
import milena.kafka.api.RequestContext;
import milena.kafka.api.admin.topic.TopicWiring;
import milena.kafka.api.group.GroupProtocols;
import milena.kafka.api.permission.Access;
import milena.kafka.api.permission.StreamsPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Time;

/** The APIs for streams groups (KIP-1071). */
public final class StreamsWiring {
  private StreamsWiring() {}

  public static List<Api<?>> apis(
      ApiParts parts, GroupCoordinators groups, GroupProtocols protocols) {
    InternalTopicCreation topics =
        new InternalTopicCreation(
            TopicWiring.createTopics(parts),
            (context, names) -> creatable(parts, context, names),
            Time.SYSTEM::hiResClockMs);
    return List.of(
        Api.of(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            new StreamsGroupHeartbeatHandler(groups, protocols, topics),
            StreamsPermissions::heartbeat),
        Api.of(
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            new StreamsGroupDescribeHandler(groups, protocols),
            StreamsPermissions::describe));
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
