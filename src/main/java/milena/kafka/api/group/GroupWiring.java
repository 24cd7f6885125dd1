package milena.kafka.api.group;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.group.GroupCoordinators;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.changes.GroupChanges;
import milena.kafka.api.permission.GroupPermissions;
import milena.kafka.api.permission.OffsetFetchCheck;
import milena.kafka.api.permission.PermissionCheck;
import milena.kafka.api.permission.TransactionPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.kafka.transaction.TransactionVerifier;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Wires the APIs for classic groups and consumer groups, and for their offsets. */
public final class GroupWiring {
  private GroupWiring() {}

  /**
   * The APIs by which members find and keep their place, and by which tools see the groups.
   *
   * @param deleteShareStates deletes what is stored for a share group, by its id
   */
  public static List<Api<?>> apis(
      ApiParts parts,
      GroupCoordinators groups,
      GroupProtocols protocols,
      ClassicConfig classic,
      FindCoordinatorHandler findCoordinator,
      Function<String, CompletionStage<Errors>> deleteShareStates) {
    PatternMatching patterns =
        new PatternMatching(groups, parts.images(), parts.authorizer(), parts.blocking());
    return List.of(
        Api.of(ApiSpec.FIND_COORDINATOR, findCoordinator, GroupPermissions::findCoordinator),
        ofMembers(
            ApiSpec.JOIN_GROUP,
            new JoinGroupHandler(groups, classic, () -> UUID.randomUUID().toString()),
            JoinGroupRequestData::groupId),
        ofMembers(ApiSpec.SYNC_GROUP, new SyncGroupHandler(groups), SyncGroupRequestData::groupId),
        ofMembers(ApiSpec.HEARTBEAT, new HeartbeatHandler(groups), HeartbeatRequestData::groupId),
        ofMembers(
                ApiSpec.LEAVE_GROUP, new LeaveGroupHandler(groups), LeaveGroupRequestData::groupId)
            .loggedForTools(GroupChanges::membersRemoved),
        Api.of(
            ApiSpec.CONSUMER_GROUP_HEARTBEAT,
            new ConsumerGroupHeartbeatHandler(groups, protocols, patterns),
            GroupPermissions::consumerGroupHeartbeat),
        Api.of(
            ApiSpec.CONSUMER_GROUP_DESCRIBE,
            new ConsumerGroupDescribeHandler(groups, protocols, parts.images()),
            GroupPermissions::describeConsumerGroups),
        Api.of(
            ApiSpec.DESCRIBE_GROUPS,
            new DescribeGroupsHandler(groups),
            GroupPermissions::describeGroups),
        Api.of(ApiSpec.LIST_GROUPS, new ListGroupsHandler(groups), GroupPermissions::listGroups),
        Api.of(
                ApiSpec.DELETE_GROUPS,
                new DeleteGroupsHandler(groups, deleteShareStates),
                GroupPermissions::deleteGroups)
            .logged(GroupChanges::deleted));
  }

  /**
   * The APIs for committed offsets.
   *
   * @param verifier asks transactions' coordinators before offsets are committed in a transaction
   */
  public static List<Api<?>> ofOffsets(
      ApiParts parts, GroupCoordinators groups, TransactionVerifier verifier) {
    ImageSource images = parts.images();
    TransactionVerifier patient = verifier.patient(parts.config().transactions());
    return List.of(
        Api.of(
                ApiSpec.OFFSET_COMMIT,
                new OffsetCommitHandler(groups, images),
                () -> GroupPermissions.offsetCommit(images))
            .loggedForTools(GroupChanges::offsetsSet),
        Api.of(
            ApiSpec.OFFSET_FETCH,
            new OffsetFetchHandler(groups, images),
            () -> new OffsetFetchCheck(images)),
        Api.of(
                ApiSpec.OFFSET_DELETE,
                new OffsetDeleteHandler(groups, images),
                GroupPermissions::offsetDelete)
            .logged(GroupChanges::offsetsDeleted),
        Api.of(
            ApiSpec.TXN_OFFSET_COMMIT,
            new TxnOffsetCommitHandler(groups, images, parts.replicas(), patient),
            () -> TransactionPermissions.commitOffsets(images)));
  }

  /** Wires an API that requires READ on the group. */
  private static <Q extends ApiMessage> Api<Q> ofMembers(
      ApiSpec spec, ApiHandler<Q> handler, Function<Q, String> group) {
    return Api.of(
        spec, handler, () -> PermissionCheck.whole(AclOperation.READ, ResourceType.GROUP, group));
  }
}
