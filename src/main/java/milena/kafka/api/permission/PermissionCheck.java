package milena.kafka.api.permission;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Checks the permissions for the requests of one API. It refuses before the handler looks whether
 * the resource exists, so that both look alike.
 *
 * @param <Q> the request
 * @param <R> the response
 */
@FunctionalInterface
public interface PermissionCheck<Q extends ApiMessage, R extends ApiMessage> {

  /** A part of a request that the handler doesn't get, and the error for the client. */
  record Refused<I>(I item, Errors error) {}

  /**
   * Serves a request.
   *
   * @param handler gets the request without its refused parts
   */
  CompletionStage<R> serve(Access access, Q request, Function<Q, CompletionStage<R>> handler);

  /** This check, and then another. */
  default PermissionCheck<Q, R> then(PermissionCheck<Q, R> next) {
    return (access, request, handler) ->
        serve(access, request, passed -> next.serve(access, passed, handler));
  }

  /** Refuses the whole request unless the sender may do this to the cluster. */
  static <Q extends ApiMessage, R extends ApiMessage> PermissionCheck<Q, R> cluster(
      AclOperation operation) {
    return (access, request, handler) -> {
      access.requireOnCluster(operation);
      return handler.apply(request);
    };
  }

  /** Refuses the whole request unless the sender may do this to the resource that it names. */
  static <Q extends ApiMessage, R extends ApiMessage> PermissionCheck<Q, R> whole(
      AclOperation operation, ResourceType type, Function<Q, String> name) {
    return (access, request, handler) -> {
      access.require(error(type), operation, type, name.apply(request));
      return handler.apply(request);
    };
  }

  /**
   * Refuses each forbidden item of a request by itself.
   *
   * @param name the item's resource
   * @param refuse adds the answers of the refused items to the response
   */
  static <Q extends ApiMessage, R extends ApiMessage, I> PermissionCheck<Q, R> each(
      AclOperation operation,
      ResourceType type,
      Function<Q, ? extends Collection<I>> items,
      Function<I, String> name,
      BiConsumer<R, List<Refused<I>>> refuse) {
    return (access, request, handler) -> {
      List<Refused<I>> refused = takeForbidden(access, operation, type, items.apply(request), name);
      return withRefused(handler.apply(request), refused, refuse);
    };
  }

  /** Adds the answers of refused items, if there are any. */
  static <R extends ApiMessage, I> CompletionStage<R> withRefused(
      CompletionStage<R> answer, List<I> refused, BiConsumer<R, List<I>> refuse) {
    return refused.isEmpty()
        ? answer
        : answer.thenApply(
            response -> {
              refuse.accept(response, refused);
              return response;
            });
  }

  /**
   * Removes the forbidden items of a request and returns them.
   *
   * @param name the item's resource; null for an item that needs no permission
   */
  static <I> List<Refused<I>> takeForbidden(
      Access access,
      AclOperation operation,
      ResourceType type,
      Collection<I> items,
      Function<I, String> name) {
    List<String> names = items.stream().map(name).toList();
    if (names.stream().allMatch(Objects::isNull)) {
      return List.of();
    }
    Set<String> allowed = access.allowed(operation, type, names);
    List<Refused<I>> forbidden = new ArrayList<>();
    Iterator<String> itsName = names.iterator();
    for (Iterator<I> rest = items.iterator(); rest.hasNext(); ) {
      I item = rest.next();
      String its = itsName.next();
      if (its != null && !allowed.contains(its)) {
        rest.remove();
        forbidden.add(new Refused<>(item, error(type)));
      }
    }
    return forbidden;
  }

  /** The answers to a request's items: those that the handler gave, and new ones. */
  static <I, A> List<A> joined(
      List<A> answers, List<Refused<I>> refused, BiFunction<I, Errors, A> answer) {
    List<A> all = new ArrayList<>(answers);
    refused.forEach(each -> all.add(answer.apply(each.item(), each.error())));
    return all;
  }

  /** The error that clients get for a forbidden resource. */
  static Errors error(ResourceType type) {
    return switch (type) {
      case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
      case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
    };
  }
}
