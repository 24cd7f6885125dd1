package milena.kafka.api.permission;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;

/** Checks the permissions of a request's principal, with one authorizer call for all names. */
public record Access(Authorizer authorizer, RequestContext context) {

  /** Whether the sender may do this to a resource. A rejection is logged. */
  public boolean allows(AclOperation operation, ResourceType type, String name) {
    return !allowed(operation, type, List.of(name)).isEmpty();
  }

  /** Whether the sender may do this to the cluster, where a more special permission also counts. */
  public boolean allowsOnCluster(AclOperation operation) {
    return !visible(operation, ResourceType.CLUSTER, List.of(Resource.CLUSTER_NAME)).isEmpty();
  }

  /** Whether there can be a resource of this type to which the sender may do this. */
  boolean allowsAny(AclOperation operation, ResourceType type) {
    return authorizer.authorizeByResourceType(context, operation, type)
        == AuthorizationResult.ALLOWED;
  }

  /** Fails the request unless the sender may do this to a resource. */
  public void require(AclOperation operation, ResourceType type, String name) {
    if (!allows(operation, type, name)) {
      throw error(type).exception();
    }
  }

  /** Fails the request unless the sender may do this to the cluster. */
  public void requireOnCluster(AclOperation operation) {
    require(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  /** The error that clients get for a forbidden resource. */
  static Errors error(ResourceType type) {
    return switch (type) {
      case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
      case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      case USER -> Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
      default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
    };
  }

  /**
   * Returns those of the named resources to which the sender may do this. Rejections are logged.
   *
   * @param names with repetitions, which the log counts
   */
  public Set<String> allowed(AclOperation operation, ResourceType type, Collection<String> names) {
    return ask(operation, type, names, true);
  }

  /** Authorizes resources that the request didn't name, without logging denials. */
  public Set<String> visible(AclOperation operation, ResourceType type, Collection<String> names) {
    return ask(operation, type, names, false);
  }

  /** Removes the items whose resources the sender may not describe. */
  <T> void hide(ResourceType type, Collection<T> items, Function<T, String> name) {
    Set<String> visible = visible(AclOperation.DESCRIBE, type, items.stream().map(name).toList());
    items.removeIf(item -> !visible.contains(name.apply(item)));
  }

  /** Returns the others, for a list that may be immutable. */
  <T> List<T> shown(ResourceType type, List<T> items, Function<T, String> name) {
    List<T> shown = new ArrayList<>(items);
    hide(type, shown, name);
    return shown;
  }

  /** Returns those operations, given as a bit field, that the sender may do to a resource. */
  int operations(int all, ResourceType type, String name) {
    int allowed = 0;
    for (AclOperation operation : AclOperation.values()) {
      int bit = 1 << operation.code();
      if ((all & bit) != 0 && !visible(operation, type, List.of(name)).isEmpty()) {
        allowed |= bit;
      }
    }
    return allowed;
  }

  private Set<String> ask(
      AclOperation operation, ResourceType type, Collection<String> names, boolean isLogged) {
    Map<String, Integer> references = new LinkedHashMap<>();
    names.stream()
        .filter(Objects::nonNull) // of topics that were deleted meanwhile
        .forEach(name -> references.merge(name, 1, Integer::sum));
    List<Action> actions = new ArrayList<>(references.size());
    references.forEach(
        (name, count) ->
            actions.add(
                new Action(
                    operation,
                    new ResourcePattern(type, name, PatternType.LITERAL),
                    count,
                    isLogged,
                    isLogged)));
    List<AuthorizationResult> results = authorizer.authorize(context, actions);
    Set<String> allowed = new LinkedHashSet<>();
    for (int i = 0; i < actions.size(); i++) {
      if (results.get(i) == AuthorizationResult.ALLOWED) {
        allowed.add(actions.get(i).resourcePattern().name());
      } else if (isLogged && i == allowed.size()) { // the first refusal stands for the request
        context
            .connection()
            .denied(
                "it lacks the permission %s on the %s %s"
                    .formatted(
                        operation,
                        type.name().toLowerCase(Locale.ROOT),
                        actions.get(i).resourcePattern().name()));
      }
    }
    return allowed;
  }
}
