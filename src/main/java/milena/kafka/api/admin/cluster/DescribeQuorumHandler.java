package milena.kafka.api.admin.cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.QuorumDescribed;
import milena.broker.raft.QuorumState;
import milena.broker.raft.QuorumState.Progress;
import milena.common.Keyed;
import milena.common.TaggedField;
import milena.common.config.BrokerConfig;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import milena.metadata.MemberNode;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.TopicData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.NodeCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;

/**
 * Handles DescribeQuorum, which returns the state of the metadata quorum according to its leader.
 * The log has the same name as Kafka's; offsets are indexes of the Raft log.
 *
 * @param config has the voters' addresses
 * @param followers describes the partitions of topics
 * @param clockMs wall clock
 */
record DescribeQuorumHandler(
    ControllerClient controller,
    BrokerConfig config,
    ImageSource images,
    FollowerOffsets followers,
    LongSupplier clockMs)
    implements ApiHandler<DescribeQuorumRequestData> {
  private static final String METADATA_TOPIC = "__cluster_metadata";
  private static final int TIMEOUT_MS = 5_000;

  private static final short WITH_NODES = 2;

  @Override
  public CompletionStage<DescribeQuorumResponseData> handle(
      RequestContext context, DescribeQuorumRequestData request) {
    boolean isAboutTopics =
        !request.topics().isEmpty()
            && request.topics().stream()
                .noneMatch(topic -> topic.topicName().equals(METADATA_TOPIC));
    if (isAboutTopics) {
      return followers.describe(request);
    }
    return controller
        .<QuorumDescribed>ask(
            TIMEOUT_MS,
            replyTo ->
                new Controller.DescribeQuorum(replyTo, TaggedField.TEST_COMMIT.isIn(request)))
        .thenApply(described -> respond(context.apiVersion(), request, described));
  }

  private DescribeQuorumResponseData respond(
      short version, DescribeQuorumRequestData request, QuorumDescribed described) {
    DescribeQuorumResponseData response = new DescribeQuorumResponseData();
    if (!described.outcome().ok()) {
      return response
          .setErrorCode(described.outcome().errorCode())
          .setErrorMessage(described.outcome().message());
    }
    for (TopicData topic : request.topics()) {
      var responded = new DescribeQuorumResponseData.TopicData().setTopicName(topic.topicName());
      for (PartitionData partition : topic.partitions()) {
        boolean known = topic.topicName().equals(METADATA_TOPIC) && partition.partitionIndex() == 0;
        responded
            .partitions()
            .add(
                known
                    ? partition(described.state())
                    : FollowerOffsets.unknown(partition.partitionIndex()));
      }
      response.topics().add(responded);
    }
    return version < WITH_NODES ? response : response.setNodes(nodes(described.state()));
  }

  /** The voters' addresses: those of the settings, or else of their present runs. */
  private NodeCollection nodes(QuorumState state) {
    Map<Integer, Voter> known = new TreeMap<>();
    for (Progress voter : state.progress()) {
      MemberNode run = images.current().membership().nodes().get(voter.nodeId());
      if (run != null) {
        known.put(run.id(), new Voter(run.id(), new Address(run.host(), run.port())));
      }
    }
    config.quorum().voters().forEach(voter -> known.put(voter.id(), voter));
    NodeCollection nodes = new NodeCollection();
    for (Voter voter : known.values()) {
      Node node = new Node().setNodeId(voter.id());
      Keyed.add(
          node.listeners(),
          new Listener()
              .setName(config.listeners().controllers().get(0))
              .setHost(voter.address().host())
              .setPort(voter.address().port()));
      Keyed.add(nodes, node);
    }
    return nodes;
  }

  private DescribeQuorumResponseData.PartitionData partition(QuorumState state) {
    return new DescribeQuorumResponseData.PartitionData()
        .setPartitionIndex(0)
        .setLeaderId(state.leader())
        .setLeaderEpoch(Math.toIntExact(state.term()))
        .setHighWatermark(state.committed() + 1)
        .setCurrentVoters(replicas(state.progress()))
        .setObservers(replicas(state.observers()));
  }

  private List<ReplicaState> replicas(List<Progress> nodes) {
    return nodes.stream().map(this::replica).toList();
  }

  /**
   * Voters don't fetch as in Kafka, so the time of the last contact stands for the last fetch.
   * Unknown values are -1, as in Kafka.
   */
  private ReplicaState replica(Progress node) {
    return new ReplicaState()
        .setReplicaId(node.nodeId())
        .setReplicaDirectoryId(Uuid.ZERO_UUID)
        .setLogEndOffset(node.lastEntry() < 0 ? -1 : node.lastEntry() + 1)
        .setLastFetchTimestamp(timeOf(node.heardMsAgo()))
        .setLastCaughtUpTimestamp(timeOf(node.caughtUpMsAgo()));
  }

  private long timeOf(long msAgo) {
    return msAgo < 0 ? -1 : clockMs.getAsLong() - msAgo;
  }
}
