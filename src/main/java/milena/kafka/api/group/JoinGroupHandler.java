package milena.kafka.api.group;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import milena.broker.group.GroupCoordinators;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupResponse.Joined;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles JoinGroup, and responds when the generation is complete, which may take minutes.
 *
 * @param freshIds generates the unique part of member ids
 */
record JoinGroupHandler(GroupCoordinators groups, ClassicConfig config, Supplier<String> freshIds)
    implements ApiHandler<JoinGroupRequestData> {
  private static final short WITH_REBALANCE_TIMEOUT = 1;
  private static final short WITH_REQUIRED_MEMBER_ID = 4;
  private static final short WITH_NULLABLE_PROTOCOL = 7;
  private static final short WITH_SKIPPED_ASSIGNMENT = 9;
  private static final int LONGEST_FRESH_ID = 64;

  /** A waiting join must not hold up its client's LeaveGroup after the connection closes. */
  @Override
  public boolean endsWithClient() {
    return true;
  }

  @Override
  public CompletionStage<JoinGroupResponseData> handle(
      RequestContext context, JoinGroupRequestData request) {
    short version = context.apiVersion();
    Errors error = check(context, request);
    if (error != Errors.NONE) {
      return CompletableFuture.completedFuture(
          respond(Joined.failed(error, request.memberId()), version));
    }
    return groups.ask(
        request.groupId(),
        join(context, request),
        Joined.class,
        joined -> respond(joined, version),
        rejection -> respond(Joined.failed(rejection, request.memberId()), version));
  }

  private Errors check(RequestContext context, JoinGroupRequestData request) {
    if (request.groupId().isEmpty()) {
      return Errors.INVALID_GROUP_ID;
    }
    if (request.sessionTimeoutMs() < config.minSessionTimeoutMs()
        || request.sessionTimeoutMs() > config.maxSessionTimeoutMs()) {
      return Errors.INVALID_SESSION_TIMEOUT;
    }
    return roomForId(request.groupInstanceId()) && roomForId(context.clientId())
        ? Errors.NONE
        : Errors.INVALID_REQUEST;
  }

  /** Whether a member id that starts with this name fits the protocol's strings. */
  private static boolean roomForId(String name) {
    return name == null
        || name.getBytes(StandardCharsets.UTF_8).length <= Short.MAX_VALUE - LONGEST_FRESH_ID;
  }

  private Join join(RequestContext context, JoinGroupRequestData request) {
    List<Protocol> protocols = new ArrayList<>(request.protocols().size());
    for (JoinGroupRequestProtocol protocol : request.protocols()) {
      protocols.add(new Protocol(protocol.name(), protocol.metadata()));
    }
    boolean saysRebalanceTimeout = context.apiVersion() >= WITH_REBALANCE_TIMEOUT;
    return new Join(
        request.memberId(),
        request.groupInstanceId(),
        context.clientId() == null ? "" : context.clientId(),
        context.clientAddress().toString(),
        request.sessionTimeoutMs(),
        saysRebalanceTimeout ? request.rebalanceTimeoutMs() : request.sessionTimeoutMs(),
        request.protocolType(),
        protocols,
        freshIds.get(),
        context.apiVersion() >= WITH_REQUIRED_MEMBER_ID,
        context.apiVersion() >= WITH_SKIPPED_ASSIGNMENT,
        request.reason());
  }

  private static JoinGroupResponseData respond(Joined joined, short version) {
    String protocolName = joined.protocolName();
    if (protocolName == null && version < WITH_NULLABLE_PROTOCOL) {
      protocolName = "";
    }
    return new JoinGroupResponseData()
        .setErrorCode(joined.error().code())
        .setGenerationId(joined.generation())
        .setProtocolType(joined.protocolType())
        .setProtocolName(protocolName)
        .setLeader(joined.leader() == null ? "" : joined.leader())
        .setSkipAssignment(joined.skipAssignment() && version >= WITH_SKIPPED_ASSIGNMENT)
        .setMemberId(joined.memberId())
        .setMembers(joined.members());
  }
}
