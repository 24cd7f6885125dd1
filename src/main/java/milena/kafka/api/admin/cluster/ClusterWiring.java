package milena.kafka.api.admin.cluster;

import akka.actor.typed.ActorRef;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.reconciler.ReplicaReconciler;
import milena.common.Problems;
import milena.common.SinceKafka;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.changes.ClusterChanges;
import milena.kafka.api.changes.TopicChanges;
import milena.kafka.api.permission.TopicPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;

/** Wires the APIs for voters, brokers, features, reassignments and log directories. */
public final class ClusterWiring {

  private ClusterWiring() {}

  /**
   * @param describeCluster describes the brokers or, on a controller listener, the controllers
   */
  public static List<Api<?>> apis(
      ApiParts parts, ApiHandler<DescribeClusterRequestData> describeCluster) {
    ImageSource images = parts.images();
    ControllerClient controller = parts.controller();
    VoterHandlers voters = new VoterHandlers(controller, images);
    LongSupplier clockMs = System::currentTimeMillis;
    FollowerOffsets followers = new FollowerOffsets(images, parts.replicas(), clockMs);
    List<Api<?>> apis =
        new ArrayList<>(
            List.of(
                Api.of(
                    ApiSpec.DESCRIBE_CLUSTER, describeCluster, TopicPermissions::describeCluster),
                Api.onCluster(
                    ApiSpec.DESCRIBE_QUORUM,
                    new DescribeQuorumHandler(
                        controller, parts.settings().broker(), images, followers, clockMs),
                    AclOperation.DESCRIBE),
                Api.onCluster(ApiSpec.ADD_RAFT_VOTER, voters::add, AclOperation.ALTER)
                    .logged(ClusterChanges::voterAdded),
                Api.onCluster(ApiSpec.REMOVE_RAFT_VOTER, voters::remove, AclOperation.ALTER)
                    .logged(ClusterChanges::voterRemoved),
                Api.onCluster(
                        ApiSpec.UNREGISTER_BROKER,
                        new UnregisterBrokerHandler(controller),
                        AclOperation.ALTER)
                    .logged(ClusterChanges::unregistered),
                Api.onCluster(
                        ApiSpec.UPDATE_FEATURES,
                        new AcceptRollbackHandler(
                            parts, new UpdateFeaturesHandler(images, parts.waits(), controller)),
                        AclOperation.ALTER)
                    .logged(ClusterChanges::featuresChanged),
                Api.onCluster(
                        ApiSpec.ALTER_PARTITION_REASSIGNMENTS,
                        new DemoteHandler(
                            parts, new AlterPartitionReassignmentsHandler(controller)),
                        AclOperation.ALTER)
                    .logged(TopicChanges::reassigned),
                Api.onCluster(
                    ApiSpec.LIST_PARTITION_REASSIGNMENTS,
                    new ListPartitionReassignmentsHandler(images),
                    AclOperation.DESCRIBE)));
    if (ApiSpec.UNREGISTER_CONTROLLER.isInLibrary()) {
      apis.add(unregisterController(parts));
    }
    return apis;
  }

  @SinceKafka("4.4")
  private static Api<?> unregisterController(ApiParts parts) {
    return Api.onCluster(
            ApiSpec.UNREGISTER_CONTROLLER,
            new UnregisterControllerHandler(parts.controller(), parts.images()),
            AclOperation.ALTER)
        .logged(ClusterChanges::controllerUnregistered);
  }

  /** The APIs for this broker's log directories. */
  public static List<Api<?>> ofDirectories(
      ApiParts parts,
      List<ReplicaDirectory> directories,
      ActorRef<ReplicaReconciler.Command> reconciler,
      Problems problems) {
    Predicate<ReplicaDirectory> isCordoned =
        each -> parts.settings().broker().directories().cordoned().contains(each.path());
    return List.of(
        Api.onCluster(
            ApiSpec.DESCRIBE_LOG_DIRS,
            new LogDirsQueries(
                new DescribeLogDirsHandler(parts.replicas(), directories, isCordoned),
                problems,
                parts.images()),
            AclOperation.DESCRIBE),
        Api.onCluster(
                ApiSpec.ALTER_REPLICA_LOG_DIRS,
                new AlterReplicaLogDirsHandler(
                    parts.images(), directories, isCordoned, reconciler, parts.scheduler()),
                AclOperation.ALTER)
            .logged(TopicChanges::movedToDirectory));
  }
}
