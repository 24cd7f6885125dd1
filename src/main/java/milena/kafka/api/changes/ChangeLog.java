package milena.kafka.api.changes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.ClientText;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.DelegatingHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each administrative change with its principal. The node that received the request writes the
 * line before it responds. Rejected and validate-only requests are not logged.
 *
 * @param reader must take the handler's responses
 * @param isOnlyForTools for an API that consumers, producers or brokers use, too; only the client
 *     id tells them from tools
 */
public record ChangeLog<Q extends ApiMessage, R>(
    ApiHandler<Q> handler, Changes.Reader<Q, R> reader, boolean isOnlyForTools)
    implements DelegatingHandler<Q> {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);

  @Override
  public CompletionStage<? extends ApiMessage> handle(RequestContext context, Q request) {
    if (isOnlyForTools && !isTool(context.clientId())) {
      return handler.handle(context, request);
    }
    // A stage of its own: a client that leaves may cancel it, and the change is logged anyway.
    CompletableFuture<ApiMessage> logged = new CompletableFuture<>();
    handler
        .handle(context, request)
        .whenComplete(
            (response, failure) -> {
              try {
                log(context, request, failure == null ? response : late(context, request, failure));
              } catch (RuntimeException e) {
                LOG.error(
                    "Can't log what {} has changed with {}.", who(context), context.api().name, e);
              }
              if (failure == null) {
                logged.complete(response);
              } else {
                logged.completeExceptionally(failure);
              }
            });
    return logged;
  }

  private static boolean isTool(String id) {
    return id != null && (id.contains("admin") || id.equals("milena-cli") || id.equals("console"));
  }

  /** The response to a request that has timed out and may still take effect; else null. */
  private ApiMessage late(RequestContext context, Q request, Throwable failure) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    return cause instanceof TimeoutException
            || cause instanceof java.util.concurrent.TimeoutException
        ? context.errorResponse(request, Errors.REQUEST_TIMED_OUT)
        : null;
  }

  @SuppressWarnings("unchecked") // Reader and handler are of one API, which has one response.
  private void log(RequestContext context, Q request, ApiMessage response) {
    if (response != null) {
      Changes changes = new Changes();
      reader.read(request, (R) response, changes);
      for (String change : changes.lines()) {
        log(context, change);
      }
    }
  }

  /** Logs one change, such as "deleted the topic orders". */
  public static void log(RequestContext context, String change) {
    LOG.info("{} {}.", who(context), ClientText.escaped(change));
  }

  private static String who(RequestContext context) {
    return ClientText.escaped(
        "%s at %s (%s)"
            .formatted(
                context.principal(),
                context.clientAddress().getHostAddress(),
                context.clientId() == null ? "no client id" : Changes.cut(context.clientId())));
  }
}
