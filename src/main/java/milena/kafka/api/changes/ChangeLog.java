package milena.kafka.api.changes;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import milena.common.ClientText;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.HandlerInFront;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs who changed what: a line for each change, on the node that was asked, before the client
 * hears of it. Refused and merely validated requests leave none.
 */
public final class ChangeLog<Q extends ApiMessage> implements HandlerInFront<Q> {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);

  /** Consumers, producers and brokers use these, too. Only the client id tells them from tools. */
  private static final Set<ApiKeys> ALSO_OF_OTHERS =
      EnumSet.of(
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.LEAVE_GROUP,
          ApiKeys.INIT_PRODUCER_ID,
          ApiKeys.WRITE_TXN_MARKERS);

  private final ApiHandler<Q> handler;
  private final Changes.Reader<Q, ApiMessage> reader;

  private ChangeLog(ApiHandler<Q> handler, Changes.Reader<Q, ApiMessage> reader) {
    this.handler = handler;
    this.reader = reader;
  }

  /** The handler with a log of its changes; the handler itself if no administrator uses its API. */
  public static <Q extends ApiMessage> ApiHandler<Q> around(ApiHandler<Q> handler) {
    return switch (handler.api()) {
      case CREATE_TOPICS -> logged(handler, TopicChanges::created);
      case DELETE_TOPICS -> logged(handler, TopicChanges::deleted);
      case CREATE_PARTITIONS -> logged(handler, TopicChanges::grown);
      case DELETE_RECORDS -> logged(handler, TopicChanges::truncated);
      case ALTER_PARTITION_REASSIGNMENTS -> logged(handler, TopicChanges::reassigned);
      case ALTER_REPLICA_LOG_DIRS -> logged(handler, TopicChanges::movedToDirectory);
      case ELECT_LEADERS -> logged(handler, TopicChanges::elected);
      case ALTER_CONFIGS -> logged(handler, ClusterChanges::settingsReplaced);
      case INCREMENTAL_ALTER_CONFIGS -> logged(handler, ClusterChanges::settingsChanged);
      case UPDATE_FEATURES -> logged(handler, ClusterChanges::featuresChanged);
      case ADD_RAFT_VOTER -> logged(handler, ClusterChanges::voterAdded);
      case REMOVE_RAFT_VOTER -> logged(handler, ClusterChanges::voterRemoved);
      case UNREGISTER_BROKER -> logged(handler, ClusterChanges::unregistered);
      case CREATE_ACLS -> logged(handler, AccessChanges::rulesAdded);
      case DELETE_ACLS -> logged(handler, AccessChanges::rulesDeleted);
      case ALTER_USER_SCRAM_CREDENTIALS -> logged(handler, AccessChanges::usersChanged);
      case ALTER_CLIENT_QUOTAS -> logged(handler, AccessChanges::quotasChanged);
      case CREATE_DELEGATION_TOKEN -> logged(handler, AccessChanges::tokenCreated);
      case RENEW_DELEGATION_TOKEN -> logged(handler, AccessChanges::tokenRenewed);
      case EXPIRE_DELEGATION_TOKEN -> logged(handler, AccessChanges::tokenExpired);
      case DELETE_GROUPS -> logged(handler, GroupChanges::deleted);
      case LEAVE_GROUP -> logged(handler, GroupChanges::membersRemoved);
      case OFFSET_COMMIT -> logged(handler, GroupChanges::offsetsSet);
      case OFFSET_DELETE -> logged(handler, GroupChanges::offsetsDeleted);
      case ALTER_SHARE_GROUP_OFFSETS -> logged(handler, GroupChanges::shareOffsetsSet);
      case DELETE_SHARE_GROUP_OFFSETS -> logged(handler, GroupChanges::shareOffsetsDeleted);
      case INIT_PRODUCER_ID -> logged(handler, GroupChanges::producersFenced);
      case WRITE_TXN_MARKERS -> logged(handler, GroupChanges::transactionsEnded);
      default -> handler;
    };
  }

  @SuppressWarnings("unchecked") // Both are of the same API, which names the types of its messages.
  private static <Q extends ApiMessage, A, R> ApiHandler<Q> logged(
      ApiHandler<Q> handler, Changes.Reader<A, R> reader) {
    return new ChangeLog<>(handler, (Changes.Reader<Q, ApiMessage>) reader);
  }

  @Override
  public ApiHandler<Q> handler() {
    return handler;
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(RequestContext context, Q request) {
    if (ALSO_OF_OTHERS.contains(api()) && !isTool(context.clientId())) {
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
                LOG.error("Can't tell what {} has changed with {}.", who(context), api().name, e);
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
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof TimeoutException
        || cause instanceof java.util.concurrent.TimeoutException)) {
      return null;
    }
    short version = context.apiVersion();
    return AbstractRequest.parseRequest(
            api(), version, MessageUtil.toByteBufferAccessor(request, version))
        .request
        .getErrorResponse(new TimeoutException())
        .data();
  }

  private void log(RequestContext context, Q request, ApiMessage response) {
    if (response != null) {
      Changes changes = new Changes();
      reader.read(request, response, changes);
      for (String change : changes.lines()) {
        LOG.info("{} {}.", who(context), ClientText.escaped(change));
      }
    }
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
