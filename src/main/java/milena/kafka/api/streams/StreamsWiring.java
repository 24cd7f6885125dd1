package milena.kafka.api.streams;

import java.util.List;
import java.util.Set;
import milena.broker.group.GroupCoordinators;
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
import org.apache.kafka.server.authorizer.Authorizer;

/** The APIs for streams groups (KIP-1071). */
public final class StreamsWiring {
  private StreamsWiring() {}

  public static List<Api<?>> apis(
      ApiParts parts, GroupCoordinators groups, GroupProtocols protocols) {
    InternalTopicCreation topics =
        new InternalTopicCreation(
            TopicWiring.createTopics(parts),
            parts.authorizer().map(StreamsWiring::creatable).orElse(CreatableTopics.ALL),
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

  private static CreatableTopics creatable(Authorizer authorizer) {
    return (context, names) -> {
      Access access = new Access(authorizer, context);
      return access.allowsOnCluster(AclOperation.CREATE)
          ? Set.copyOf(names)
          : access.allowed(AclOperation.CREATE, ResourceType.TOPIC, names);
    };
  }
}
