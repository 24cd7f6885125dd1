package milena.kafka.api.security;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.HandlerInFront;
import milena.kafka.api.RequestContext;
import milena.kafka.api.data.FetchHandler;
import milena.kafka.api.group.TopicVisibility;
import milena.kafka.api.permission.Access;
import milena.kafka.api.permission.ConfigPermissions;
import milena.kafka.api.permission.DataPermissions;
import milena.kafka.api.permission.GroupPermissions;
import milena.kafka.api.permission.OffsetFetchCheck;
import milena.kafka.api.permission.PermissionCheck;
import milena.kafka.api.permission.ShareGroupPermissions;
import milena.kafka.api.permission.StreamsPermissions;
import milena.kafka.api.permission.TokenPermissions;
import milena.kafka.api.permission.TopicPermissions;
import milena.kafka.api.permission.TransactionPermissions;
import milena.kafka.api.share.delivery.ShareApi;
import milena.kafka.api.streams.CreatableTopics;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * The permissions that each API needs. Handlers know nothing of them: with an authorizer, each
 * handler gets its API's check in front of it, and an API without a check is refused.
 */
public final class Permissions {
  /** What clients ask before they have logged in, or about tokens and metrics of their own. */
  private static final Set<ApiKeys> FOR_ALL =
      EnumSet.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.SASL_HANDSHAKE,
          ApiKeys.SASL_AUTHENTICATE,
          ApiKeys.RENEW_DELEGATION_TOKEN,
          ApiKeys.EXPIRE_DELEGATION_TOKEN,
          ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
          ApiKeys.PUSH_TELEMETRY);

  private final Authorizer authorizer;
  private final Map<ApiKeys, PermissionCheck<?, ?>> checks = new EnumMap<>(ApiKeys.class);

  /**
   * @param autoCreates whether Metadata creates missing topics
   */
  public Permissions(Authorizer authorizer, ImageSource images, BooleanSupplier autoCreates) {
    this.authorizer = authorizer;
    addData(images);
    addTopics(images, autoCreates);
    addGroups(images);
    addTransactions();
    addShareGroups();
    addShareStates();
    addCluster();
  }

  /** The topics that clients may know of. */
  public static TopicVisibility topicVisibility(Authorizer authorizer) {
    return (context, names) ->
        new Access(authorizer, context).visible(AclOperation.DESCRIBE, ResourceType.TOPIC, names);
  }

  /** The topics that clients may create. */
  public static CreatableTopics creatableTopics(Authorizer authorizer) {
    return (context, names) -> {
      Access access = new Access(authorizer, context);
      return access.allowsOnCluster(AclOperation.CREATE)
          ? Set.copyOf(names)
          : access.allowed(AclOperation.CREATE, ResourceType.TOPIC, names);
    };
  }

  private void addData(ImageSource images) {
    checks.put(ApiKeys.PRODUCE, DataPermissions.produce(images));
    checks.put(ApiKeys.LIST_OFFSETS, DataPermissions.listOffsets());
    checks.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, DataPermissions.offsetForLeaderEpoch());
    checks.put(ApiKeys.DELETE_RECORDS, DataPermissions.deleteRecords());
    checks.put(ApiKeys.DESCRIBE_PRODUCERS, DataPermissions.describeProducers());
  }

  private void addTopics(ImageSource images, BooleanSupplier autoCreates) {
    checks.put(ApiKeys.METADATA, TopicPermissions.metadata(images, autoCreates));
    checks.put(ApiKeys.DESCRIBE_CLUSTER, TopicPermissions.describeCluster());
    checks.put(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, TopicPermissions.describeTopicPartitions(images));
    checks.put(ApiKeys.CREATE_TOPICS, TopicPermissions.createTopics());
    checks.put(ApiKeys.DELETE_TOPICS, TopicPermissions.deleteTopics(images));
    checks.put(ApiKeys.CREATE_PARTITIONS, TopicPermissions.createPartitions());
    checks.put(ApiKeys.DESCRIBE_CONFIGS, ConfigPermissions.describe());
    checks.put(ApiKeys.ALTER_CONFIGS, ConfigPermissions.alter());
    checks.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, ConfigPermissions.alterIncrementally());
  }

  private void addGroups(ImageSource images) {
    checks.put(ApiKeys.FIND_COORDINATOR, GroupPermissions.findCoordinator());
    checks.put(
        ApiKeys.JOIN_GROUP,
        PermissionCheck.whole(
            AclOperation.READ, ResourceType.GROUP, JoinGroupRequestData::groupId));
    checks.put(
        ApiKeys.SYNC_GROUP,
        PermissionCheck.whole(
            AclOperation.READ, ResourceType.GROUP, SyncGroupRequestData::groupId));
    checks.put(
        ApiKeys.HEARTBEAT,
        PermissionCheck.whole(
            AclOperation.READ, ResourceType.GROUP, HeartbeatRequestData::groupId));
    checks.put(
        ApiKeys.LEAVE_GROUP,
        PermissionCheck.whole(
            AclOperation.READ, ResourceType.GROUP, LeaveGroupRequestData::groupId));
    checks.put(ApiKeys.DESCRIBE_GROUPS, GroupPermissions.describeGroups());
    checks.put(ApiKeys.CONSUMER_GROUP_HEARTBEAT, GroupPermissions.consumerGroupHeartbeat());
    checks.put(ApiKeys.CONSUMER_GROUP_DESCRIBE, GroupPermissions.describeConsumerGroups());
    checks.put(ApiKeys.STREAMS_GROUP_HEARTBEAT, StreamsPermissions.heartbeat());
    checks.put(ApiKeys.STREAMS_GROUP_DESCRIBE, StreamsPermissions.describe());
    checks.put(ApiKeys.LIST_GROUPS, GroupPermissions.listGroups());
    checks.put(ApiKeys.DELETE_GROUPS, GroupPermissions.deleteGroups());
    checks.put(ApiKeys.OFFSET_COMMIT, GroupPermissions.offsetCommit(images));
    checks.put(ApiKeys.OFFSET_FETCH, new OffsetFetchCheck(images));
    checks.put(ApiKeys.OFFSET_DELETE, GroupPermissions.offsetDelete());
  }

  private void addTransactions() {
    checks.put(ApiKeys.INIT_PRODUCER_ID, TransactionPermissions.initProducerId());
    checks.put(ApiKeys.ADD_PARTITIONS_TO_TXN, TransactionPermissions.addPartitions());
    checks.put(ApiKeys.ADD_OFFSETS_TO_TXN, TransactionPermissions.addOffsets());
    checks.put(
        ApiKeys.END_TXN,
        PermissionCheck.whole(
            AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, EndTxnRequestData::transactionalId));
    checks.put(ApiKeys.WRITE_TXN_MARKERS, TransactionPermissions.writeMarkers());
    checks.put(ApiKeys.TXN_OFFSET_COMMIT, TransactionPermissions.commitOffsets());
    checks.put(ApiKeys.DESCRIBE_TRANSACTIONS, TransactionPermissions.describe());
    checks.put(ApiKeys.LIST_TRANSACTIONS, TransactionPermissions.list());
  }

  private void addShareGroups() {
    checks.put(ApiKeys.SHARE_GROUP_HEARTBEAT, ShareGroupPermissions.heartbeat());
    checks.put(ApiKeys.SHARE_GROUP_DESCRIBE, ShareGroupPermissions.describe());
    checks.put(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, ShareGroupPermissions.describeOffsets());
    checks.put(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, ShareGroupPermissions.alterOffsets());
    checks.put(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, ShareGroupPermissions.deleteOffsets());
  }

  /** Only brokers use these. */
  private void addShareStates() {
    for (ApiKeys api :
        List.of(
            ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE,
            ApiKeys.WRITE_SHARE_GROUP_STATE,
            ApiKeys.DELETE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY)) {
      checks.put(api, PermissionCheck.cluster(AclOperation.CLUSTER_ACTION));
    }
  }

  private void addCluster() {
    checks.put(ApiKeys.DESCRIBE_ACLS, PermissionCheck.cluster(AclOperation.DESCRIBE));
    checks.put(ApiKeys.CREATE_ACLS, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(ApiKeys.DELETE_ACLS, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(
        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, PermissionCheck.cluster(AclOperation.DESCRIBE));
    checks.put(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(
        ApiKeys.DESCRIBE_CLIENT_QUOTAS, PermissionCheck.cluster(AclOperation.DESCRIBE_CONFIGS));
    checks.put(ApiKeys.ALTER_CLIENT_QUOTAS, PermissionCheck.cluster(AclOperation.ALTER_CONFIGS));
    checks.put(ApiKeys.CREATE_DELEGATION_TOKEN, TokenPermissions.create());
    checks.put(ApiKeys.DESCRIBE_DELEGATION_TOKEN, TokenPermissions.describe());
    checks.put(
        ApiKeys.LIST_CONFIG_RESOURCES, PermissionCheck.cluster(AclOperation.DESCRIBE_CONFIGS));
    checks.put(ApiKeys.DESCRIBE_LOG_DIRS, PermissionCheck.cluster(AclOperation.DESCRIBE));
    checks.put(ApiKeys.ALTER_REPLICA_LOG_DIRS, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(ApiKeys.ELECT_LEADERS, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(
        ApiKeys.LIST_PARTITION_REASSIGNMENTS, PermissionCheck.cluster(AclOperation.DESCRIBE));
    checks.put(ApiKeys.DESCRIBE_QUORUM, PermissionCheck.cluster(AclOperation.DESCRIBE));
    checks.put(ApiKeys.UPDATE_FEATURES, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(ApiKeys.UNREGISTER_BROKER, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(ApiKeys.ADD_RAFT_VOTER, PermissionCheck.cluster(AclOperation.ALTER));
    checks.put(ApiKeys.REMOVE_RAFT_VOTER, PermissionCheck.cluster(AclOperation.ALTER));
  }

  /** The handlers for clients: each checks a request before it serves it. */
  public List<ApiHandler<?>> around(List<ApiHandler<?>> handlers) {
    List<ApiHandler<?>> checked = new ArrayList<>(handlers.size());
    for (ApiHandler<?> handler : handlers) {
      checked.add(FOR_ALL.contains(handler.api()) ? handler : checked(handler));
    }
    return checked;
  }

  private ApiHandler<?> checked(ApiHandler<?> handler) {
    if (handler instanceof FetchHandler fetch) {
      return new FetchCheck(authorizer, fetch);
    }
    return handler instanceof ShareApi<?> share
        ? new ShareCheck<>(authorizer, share)
        : around(handler);
  }

  @SuppressWarnings("unchecked") // The table has the check for each API, which has its messages.
  private <Q extends ApiMessage> ApiHandler<Q> around(ApiHandler<Q> handler) {
    PermissionCheck<Q, ApiMessage> check =
        (PermissionCheck<Q, ApiMessage>) checks.get(handler.api());
    return new Checked<>(authorizer, check == null ? Permissions::refuse : check, handler);
  }

  private static <Q extends ApiMessage> CompletionStage<ApiMessage> refuse(
      Access access, Q request, Object handler) {
    throw new ClusterAuthorizationException(
        access.context().api() + " isn't served on a node with an authorizer.");
  }

  private record Checked<Q extends ApiMessage>(
      Authorizer authorizer, PermissionCheck<Q, ApiMessage> check, ApiHandler<Q> handler)
      implements HandlerInFront<Q> {
    @Override
    @SuppressWarnings("unchecked") // The response is only read or changed, never replaced.
    public CompletionStage<ApiMessage> handle(RequestContext context, Q request) {
      return check.serve(
          new Access(authorizer, context),
          request,
          passed -> (CompletionStage<ApiMessage>) handler.handle(context, passed));
    }
  }
}
