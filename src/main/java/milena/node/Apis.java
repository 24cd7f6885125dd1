package milena.node;

import akka.actor.typed.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.InternalTopics;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.admin.AdminApis;
import milena.kafka.api.admin.AlterReplicaLogDirsHandler;
import milena.kafka.api.admin.Certificates;
import milena.kafka.api.admin.TopicReadiness;
import milena.kafka.api.changes.ChangeLog;
import milena.kafka.api.data.DeleteRecordsHandler;
import milena.kafka.api.data.DescribeProducersHandler;
import milena.kafka.api.data.FetchHandler;
import milena.kafka.api.data.ListOffsetsHandler;
import milena.kafka.api.data.LocalPartitions;
import milena.kafka.api.data.OffsetForLeaderEpochHandler;
import milena.kafka.api.data.ProduceHandler;
import milena.kafka.api.data.ProduceTransactions;
import milena.kafka.api.data.ReadAhead;
import milena.kafka.api.group.ConsumerGroupDescribeHandler;
import milena.kafka.api.group.ConsumerGroupHeartbeatHandler;
import milena.kafka.api.group.CoordinatorTopic;
import milena.kafka.api.group.DeleteGroupsHandler;
import milena.kafka.api.group.DescribeGroupsHandler;
import milena.kafka.api.group.FindCoordinatorHandler;
import milena.kafka.api.group.GroupAccess;
import milena.kafka.api.group.GroupProtocols;
import milena.kafka.api.group.HeartbeatHandler;
import milena.kafka.api.group.JoinGroupHandler;
import milena.kafka.api.group.LeaveGroupHandler;
import milena.kafka.api.group.ListGroupsHandler;
import milena.kafka.api.group.OffsetCommitHandler;
import milena.kafka.api.group.OffsetDeleteHandler;
import milena.kafka.api.group.OffsetFetchHandler;
import milena.kafka.api.group.PatternMatching;
import milena.kafka.api.group.SyncGroupHandler;
import milena.kafka.api.group.TopicVisibility;
import milena.kafka.api.group.TxnOffsetCommitHandler;
import milena.kafka.api.security.Permissions;
import milena.kafka.api.security.SecurityApis;
import milena.kafka.api.share.group.GroupStates;
import milena.kafka.api.transaction.PatientVerifier;
import milena.kafka.api.transaction.TransactionVerifier;
import milena.kafka.client.BrokerConnections;
import milena.kafka.server.SaslAuthenticateHandler;
import milena.kafka.server.SaslHandshakeHandler;
import milena.metadata.ImageSource;
import milena.metadata.NewTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.authorizer.Authorizer;

/** Creates the handlers of all APIs that a node serves. */
final class Apis {
  /** The same APIs, known before their handlers exist; a test keeps both lists equal. */
  static final Set<ApiKeys> SERVED =
      Collections.unmodifiableSet(
          EnumSet.of(
              ApiKeys.PRODUCE,
              ApiKeys.FETCH,
              ApiKeys.LIST_OFFSETS,
              ApiKeys.OFFSET_FOR_LEADER_EPOCH,
              ApiKeys.DELETE_RECORDS,
              ApiKeys.DESCRIBE_PRODUCERS,
              ApiKeys.INIT_PRODUCER_ID,
              ApiKeys.ADD_PARTITIONS_TO_TXN,
              ApiKeys.ADD_OFFSETS_TO_TXN,
              ApiKeys.END_TXN,
              ApiKeys.WRITE_TXN_MARKERS,
              ApiKeys.DESCRIBE_TRANSACTIONS,
              ApiKeys.LIST_TRANSACTIONS,
              ApiKeys.METADATA,
              ApiKeys.DESCRIBE_CLUSTER,
              ApiKeys.DESCRIBE_QUORUM,
              ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
              ApiKeys.CREATE_TOPICS,
              ApiKeys.DELETE_TOPICS,
              ApiKeys.CREATE_PARTITIONS,
              ApiKeys.ELECT_LEADERS,
              ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
              ApiKeys.LIST_PARTITION_REASSIGNMENTS,
              ApiKeys.UNREGISTER_BROKER,
              ApiKeys.ADD_RAFT_VOTER,
              ApiKeys.REMOVE_RAFT_VOTER,
              ApiKeys.UPDATE_FEATURES,
              ApiKeys.DESCRIBE_CONFIGS,
              ApiKeys.ALTER_CONFIGS,
              ApiKeys.INCREMENTAL_ALTER_CONFIGS,
              ApiKeys.DESCRIBE_LOG_DIRS,
              ApiKeys.ALTER_REPLICA_LOG_DIRS,
              ApiKeys.LIST_CONFIG_RESOURCES,
              ApiKeys.FIND_COORDINATOR,
              ApiKeys.JOIN_GROUP,
              ApiKeys.SYNC_GROUP,
              ApiKeys.HEARTBEAT,
              ApiKeys.LEAVE_GROUP,
              ApiKeys.DESCRIBE_GROUPS,
              ApiKeys.CONSUMER_GROUP_HEARTBEAT,
              ApiKeys.CONSUMER_GROUP_DESCRIBE,
              ApiKeys.STREAMS_GROUP_HEARTBEAT,
              ApiKeys.STREAMS_GROUP_DESCRIBE,
              ApiKeys.LIST_GROUPS,
              ApiKeys.DELETE_GROUPS,
              ApiKeys.OFFSET_COMMIT,
              ApiKeys.OFFSET_FETCH,
              ApiKeys.OFFSET_DELETE,
              ApiKeys.TXN_OFFSET_COMMIT,
              ApiKeys.SHARE_GROUP_HEARTBEAT,
              ApiKeys.SHARE_GROUP_DESCRIBE,
              ApiKeys.SHARE_FETCH,
              ApiKeys.SHARE_ACKNOWLEDGE,
              ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
              ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
              ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
              ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
              ApiKeys.READ_SHARE_GROUP_STATE,
              ApiKeys.WRITE_SHARE_GROUP_STATE,
              ApiKeys.DELETE_SHARE_GROUP_STATE,
              ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
              ApiKeys.SASL_HANDSHAKE,
              ApiKeys.SASL_AUTHENTICATE,
              ApiKeys.DESCRIBE_ACLS,
              ApiKeys.CREATE_ACLS,
              ApiKeys.DELETE_ACLS,
              ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
              ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
              ApiKeys.DESCRIBE_CLIENT_QUOTAS,
              ApiKeys.ALTER_CLIENT_QUOTAS,
              ApiKeys.CREATE_DELEGATION_TOKEN,
              ApiKeys.RENEW_DELEGATION_TOKEN,
              ApiKeys.EXPIRE_DELEGATION_TOKEN,
              ApiKeys.DESCRIBE_DELEGATION_TOKEN));

  /** Served only if something takes clients' metrics; see {@link NodeTelemetry}. */
  static final Set<ApiKeys> TELEMETRY =
      Collections.unmodifiableSet(
          EnumSet.of(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, ApiKeys.PUSH_TELEMETRY));

  static final String READ_AHEAD = "milena.read-ahead-dispatcher";

  private Apis() {}

  /** What clients will find, known before the handlers exist. */
  static Set<ApiKeys> served(NodeTelemetry telemetry) {
    Set<ApiKeys> served = EnumSet.copyOf(SERVED);
    if (telemetry.isTaken()) {
      served.addAll(TELEMETRY);
    }
    return served;
  }

  /**
   * @param authorizer only answers the APIs for access rules here; see {@link #forClients}
   */
  static ApiRegistry of(
      NodeParts parts,
      BrokerConnections connections,
      Optional<Authorizer> authorizer,
      NodeTelemetry telemetry,
      Certificates certificates) {
    List<ApiHandler<?>> handlers = new ArrayList<>();
    TransactionApis transactions = TransactionApis.of(parts, connections);
    handlers.addAll(transactions.handlers());
    addData(parts, transactions.verifier(), handlers);
    AdminApis admin = admin(parts, certificates);
    handlers.addAll(admin.handlers());
    handlers.add(
        new AlterReplicaLogDirsHandler(
            parts.images(), parts.directories(), parts.reconciler(), parts.system().scheduler()));
    CoordinatorTopics topics = CoordinatorTopics.of(parts);
    ShareStateApis shareStates = ShareStateApis.of(parts, connections, topics.shareStates());
    GroupStates groupStates = new GroupStates(parts.coordinators().groups(), shareStates.states());
    handlers.addAll(shareStates.handlers());
    handlers.addAll(ShareConsumerApis.of(parts, shareStates.states()));
    handlers.addAll(ShareGroupApis.of(parts, connections, groupStates));
    addGroups(parts, topics, transactions.verifier(), groupStates, handlers);
    addConsumerGroups(parts, authorizer, handlers);
    handlers.addAll(StreamsGroupApis.handlers(parts, authorizer, admin.createTopics()));
    handlers.addAll(
        new SecurityApis(
                parts.images(),
                new ControllerClient(parts.controller(), parts.system().scheduler()),
                authorizer,
                parts.config().tokens(),
                parts.forRequests())
            .handlers());
    if (telemetry.isTaken()) {
      handlers.addAll(telemetry.start(parts));
    }
    handlers.add(new SaslHandshakeHandler());
    handlers.add(new SaslAuthenticateHandler());
    return new ApiRegistry(handlers)
        .withApiVersions(() -> ServedFeatures.of(parts.images().current()));
  }

  /** The same APIs for clients, who need permission, and whose changes are logged. */
  static ApiRegistry forClients(
      ApiRegistry apis, NodeParts parts, Optional<Authorizer> authorizer) {
    List<ApiHandler<?>> logged =
        apis.handlers().stream().<ApiHandler<?>>map(ChangeLog::around).toList();
    BooleanSupplier autoCreates = () -> parts.settings().broker().topics().autoCreate();
    return new ApiRegistry(
        authorizer
            .map(each -> new Permissions(each, parts.images(), autoCreates).around(logged))
            .orElse(logged));
  }

  private static void addData(
      NodeParts parts, TransactionVerifier verifier, List<ApiHandler<?>> handlers) {
    BrokerConfig config = parts.config();
    Scheduler scheduler = parts.system().scheduler();
    LocalPartitions partitions = new LocalPartitions(parts.images(), parts.registry());
    handlers.add(
        new ProduceHandler(
            partitions, config.nodeId(), new ProduceTransactions(verifier, config.transactions())));
    handlers.add(
        new FetchHandler(
            partitions,
            parts.throttle(),
            new ReadAhead(NodeExecutors.dispatcher(parts.system(), READ_AHEAD), System::nanoTime),
            config.network().fetchMaxBytes(),
            config.network().fetchSessionSlots(),
            config.replication().rackAwareFetching()));
    handlers.add(new ListOffsetsHandler(partitions, parts.forRequests()));
    handlers.add(new OffsetForLeaderEpochHandler(partitions));
    handlers.add(new DeleteRecordsHandler(partitions, scheduler));
    handlers.add(new DescribeProducersHandler(partitions));
  }

  private static AdminApis admin(NodeParts parts, Certificates certificates) {
    return new AdminApis(
        parts.config().nodeId(),
        parts.images(),
        parts.settings(),
        parts.registry(),
        new ControllerClient(parts.controller(), parts.system().scheduler()),
        parts.directories(),
        LogbackLevels.ofThisProcess(),
        certificates,
        parts.problems(),
        parts.forRequests());
  }

  /** The topics that store the coordinators' states. */
  private record CoordinatorTopics(
      CoordinatorTopic offsets, CoordinatorTopic transactions, CoordinatorTopic shareStates) {

    static CoordinatorTopics of(NodeParts parts) {
      ImageWaits waits = new ImageWaits(parts.images());
      ControllerClient controller =
          new ControllerClient(parts.controller(), parts.system().scheduler());
      TopicReadiness readiness =
          new TopicReadiness(parts.config().nodeId(), waits, parts.registry());
      Function<NewTopic, CoordinatorTopic> stored =
          topic -> new CoordinatorTopic(topic, controller, waits, readiness);
      return new CoordinatorTopics(
          stored.apply(InternalTopics.offsets(parts.config())),
          stored.apply(InternalTopics.transactions(parts.config())),
          stored.apply(InternalTopics.shareState(parts.config())));
    }
  }

  private static void addGroups(
      NodeParts parts,
      CoordinatorTopics topics,
      TransactionVerifier verifier,
      GroupStates states,
      List<ApiHandler<?>> handlers) {
    GroupAccess groups = new GroupAccess(parts.coordinators().groups());
    ImageSource images = parts.images();
    handlers.add(
        new FindCoordinatorHandler(
            images,
            topics.offsets(),
            topics.transactions(),
            topics.shareStates(),
            parts.refusing()::contains));
    handlers.add(
        new JoinGroupHandler(
            groups, parts.groupConfig().classic(), () -> UUID.randomUUID().toString()));
    handlers.add(new SyncGroupHandler(groups));
    handlers.add(new HeartbeatHandler(groups));
    handlers.add(new LeaveGroupHandler(groups));
    handlers.add(new DescribeGroupsHandler(groups));
    handlers.add(new ListGroupsHandler(groups));
    handlers.add(new DeleteGroupsHandler(groups, states::deleteAll));
    handlers.add(new OffsetCommitHandler(groups, images));
    handlers.add(new OffsetFetchHandler(groups, images));
    handlers.add(new OffsetDeleteHandler(groups, images));
    TransactionVerifier patient = new PatientVerifier(verifier, parts.config().transactions());
    handlers.add(new TxnOffsetCommitHandler(groups, images, parts.registry(), patient));
  }

  private static void addConsumerGroups(
      NodeParts parts, Optional<Authorizer> authorizer, List<ApiHandler<?>> handlers) {
    GroupAccess groups = new GroupAccess(parts.coordinators().groups());
    ImageSource images = parts.images();
    GroupProtocols protocols = new GroupProtocols(images, parts.config().groups().protocols());
    PatternMatching patterns =
        new PatternMatching(
            groups,
            images,
            authorizer.map(Permissions::topicVisibility).orElse(TopicVisibility.ALL),
            parts.forRequests());
    handlers.add(new ConsumerGroupHeartbeatHandler(groups, protocols, patterns));
    handlers.add(new ConsumerGroupDescribeHandler(groups, protocols, images));
  }
}
