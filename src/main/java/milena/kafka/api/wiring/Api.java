package milena.kafka.api.wiring;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.DelegatingHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.changes.ChangeLog;
import milena.kafka.api.changes.Changes;
import milena.kafka.api.permission.Access;
import milena.kafka.api.permission.PermissionCheck;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Attaches a handler, a permission check and a change log to an {@link ApiSpec}. Every factory
 * method states the required permission, so no API is left open by accident. Immutable.
 *
 * @param <Q> the request of that key
 */
public final class Api<Q extends ApiMessage> {
  private final ApiSpec spec;
  private final ApiHandler<Q> handler;
  private final Guard<Q> guard;
  private final UnaryOperator<ApiHandler<Q>> log;

  /** Puts the check of permissions in front of a handler. */
  private interface Guard<Q extends ApiMessage> {
    ApiHandler<Q> around(ApiHandler<Q> handler, Authorizer authorizer);
  }

  private Api(
      ApiSpec spec, ApiHandler<Q> handler, Guard<Q> guard, UnaryOperator<ApiHandler<Q>> log) {
    this.spec = spec;
    this.handler = handler;
    this.guard = guard;
    this.log = log;
  }

  private Api(ApiSpec spec, ApiHandler<Q> handler, Guard<Q> guard) {
    this(spec, handler, guard, UnaryOperator.identity());
  }

  /**
   * An API whose requests pass a check.
   *
   * @param check asked only on a node with an authorizer, so that others start without the checks
   */
  public static <Q extends ApiMessage> Api<Q> of(
      ApiSpec spec, ApiHandler<Q> handler, Supplier<PermissionCheck<Q, ?>> check) {
    return new Api<>(spec, handler, (next, by) -> new Checked<>(by, check.get(), next));
  }

  /** Wires an API that requires this operation on the cluster. */
  public static <Q extends ApiMessage> Api<Q> onCluster(
      ApiSpec spec, ApiHandler<Q> handler, AclOperation operation) {
    return of(spec, handler, () -> PermissionCheck.cluster(operation));
  }

  /**
   * An API whose handler asks for permissions while it works.
   *
   * @param checking the handler for clients; the API can't be logged or forwarded
   */
  public static <Q extends ApiMessage> Api<Q> askingItself(
      ApiSpec spec, ApiHandler<Q> handler, Function<Authorizer, ApiHandler<Q>> checking) {
    return new Api<>(spec, handler, (next, by) -> checking.apply(by));
  }

  /** An API that needs no permission. */
  public static <Q extends ApiMessage> Api<Q> forAll(ApiSpec spec, ApiHandler<Q> handler) {
    return new Api<>(spec, handler, (next, by) -> next);
  }

  /** Returns a copy that writes to the {@link ChangeLog}. */
  public <R> Api<Q> logged(Changes.Reader<Q, R> changes) {
    return new Api<>(spec, handler, guard, next -> new ChangeLog<>(next, changes, false));
  }

  /**
   * Returns a copy that logs only tools, for an API that consumers, producers or brokers use, too.
   */
  public <R> Api<Q> loggedForTools(Changes.Reader<Q, R> changes) {
    return new Api<>(spec, handler, guard, next -> new ChangeLog<>(next, changes, true));
  }

  public ApiKeys key() {
    return spec.key();
  }

  ApiHandler<Q> handler() {
    return handler;
  }

  /** Returns a copy with another handler. */
  Api<Q> servedBy(ApiHandler<ApiMessage> other) {
    return new Api<>(spec, other::handle, guard, log);
  }

  /** Returns a copy in which another handler serves the requests that have a tagged field. */
  Api<Q> extendedBy(TaggedField field, ApiHandler<ApiMessage> other) {
    return new Api<>(
        spec,
        (context, request) ->
            field.isIn(request) ? other.handle(context, request) : handler.handle(context, request),
        guard,
        log);
  }

  /** Returns the chain for client requests: permission check, change log, handler. */
  ApiHandler<Q> forClients(Optional<Authorizer> authorizer) {
    ApiHandler<Q> logged = log.apply(handler);
    return authorizer.isPresent() ? guard.around(logged, authorizer.get()) : logged;
  }

  private record Checked<Q extends ApiMessage, R extends ApiMessage>(
      Authorizer authorizer, PermissionCheck<Q, R> check, ApiHandler<Q> handler)
      implements DelegatingHandler<Q> {
    @Override
    @SuppressWarnings("unchecked") // Check and handler are of one API, which has one response.
    public CompletionStage<R> handle(RequestContext context, Q request) {
      return check.serve(
          new Access(authorizer, context),
          request,
          passed -> (CompletionStage<R>) handler.handle(context, passed));
    }
  }
}
