package milena.streams.core;

import java.util.Collection;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;

/** Names the resource in authorization errors, as Kafka's consumer does. */
public final class AuthorizationErrors {
  private AuthorizationErrors() {}

  /** The exception for any error of a request about this group and these partitions. */
  public static ApiException exception(
      Errors error, String groupId, Collection<TopicPartition> partitions) {
    return switch (error) {
      case GROUP_AUTHORIZATION_FAILED -> GroupAuthorizationException.forGroupId(groupId);
      case TOPIC_AUTHORIZATION_FAILED ->
          new TopicAuthorizationException(
              partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()));
      default -> error.exception();
    };
  }
}
