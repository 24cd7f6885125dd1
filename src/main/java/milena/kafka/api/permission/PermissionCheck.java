package milena.kafka.api.permission;

import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Authorizes the requests of one API. The check runs before the handler, so that an unauthorized
 * client can't find out whether a resource exists.
 *
 * @param <Q> the request
 * @param <R> the response
 */
@FunctionalInterface
public interface PermissionCheck<Q extends ApiMessage, R extends ApiMessage> {

  /**
   * Serves a request.
   *
   * @param handler gets the request without its rejected parts
   */
  CompletionStage<R> serve(Access access, Q request, Function<Q, CompletionStage<R>> handler);

  /** This check, and then another. */
  default PermissionCheck<Q, R> then(PermissionCheck<Q, R> next) {
    return (access, request, handler) ->
        serve(access, request, passed -> next.serve(access, passed, handler));
  }

  /** This check, once the sender may do this to the resource that the whole request names. */
  default PermissionCheck<Q, R> after(
      AclOperation operation, ResourceType type, Function<Q, String> name) {
    return PermissionCheck.<Q, R>whole(operation, type, name).then(this);
  }

  /** This check, but not for senders who may do this to the cluster. */
  default PermissionCheck<Q, R> unlessOnCluster(AclOperation operation) {
    return (access, request, handler) ->
        access.allowsOnCluster(operation)
            ? handler.apply(request)
            : serve(access, request, handler);
  }

  /** Rejects the whole request unless the sender may do this to the cluster. */
  static <Q extends ApiMessage, R extends ApiMessage> PermissionCheck<Q, R> cluster(
      AclOperation operation) {
    return (access, request, handler) -> {
      access.requireOnCluster(operation);
      return handler.apply(request);
    };
  }

  /** Rejects the whole request unless the sender may do this to the resource that it names. */
  static <Q extends ApiMessage, R extends ApiMessage> PermissionCheck<Q, R> whole(
      AclOperation operation, ResourceType type, Function<Q, String> name) {
    return (access, request, handler) -> {
      access.require(operation, type, name.apply(request));
      return handler.apply(request);
    };
  }

  /** Lets every request pass, and takes out of its response what the sender may not see. */
  static <Q extends ApiMessage, R extends ApiMessage> PermissionCheck<Q, R> hiding(
      BiConsumer<Access, R> hide) {
    return (access, request, handler) ->
        handler
            .apply(request)
            .thenApply(
                response -> {
                  hide.accept(access, response);
                  return response;
                });
  }
}
