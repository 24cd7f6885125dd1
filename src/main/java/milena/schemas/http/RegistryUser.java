package milena.schemas.http;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.Access;
import milena.schemas.core.RegistryError;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.SubjectAccess;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Applies the ACLs of an authenticated user to subjects. A missing permission fails with 40301.
 *
 * @param authorizer empty if everything is allowed
 */
public record RegistryUser(RequestContext context, Optional<Authorizer> authorizer) {
  /** Filters lists, without logging denials. */
  SubjectAccess subjects(SchemaImage image) {
    return new SubjectAccess(
        image,
        topic ->
            passes(
                access ->
                    !access
                        .visible(AclOperation.DESCRIBE, ResourceType.TOPIC, List.of(topic))
                        .isEmpty()));
  }

  void requireRead(SchemaImage image, String subject) {
    if (!subjects(image).mayRead(subject)) {
      require(AclOperation.DESCRIBE, subject);
    }
  }

  void require(AclOperation operation, String subject) {
    String topic = SubjectAccess.topicOf(subject);
    if (!passes(access -> access.allows(operation, ResourceType.TOPIC, topic))) {
      throw denied(operation, "the topic '" + topic + "'");
    }
  }

  void requireOnCluster(AclOperation operation) {
    if (!passes(access -> access.allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME))) {
      throw denied(operation, "the cluster");
    }
  }

  RegistryError denied(AclOperation operation, String resource) {
    return new RegistryError(
        40301,
        "%s lacks the permission %s on %s.".formatted(context.principal(), operation, resource));
  }

  private boolean passes(Predicate<Access> check) {
    return authorizer.isEmpty() || check.test(new Access(authorizer.get(), context));
  }
}
