package milena.kafka.api.data;

import java.util.Optional;
import milena.common.Keyed;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;

/**
 * Names the current leader in responses that redirect a client (KIP-951).
 *
 * @param endpoint the leader's address on the client's listener, if it has one
 */
public record LeaderHint(
    int leaderId, int leaderEpoch, Optional<BrokerImage.Endpoint> endpoint, Optional<String> rack) {

  private static final LeaderHint UNKNOWN =
      new LeaderHint(PartitionImage.NO_LEADER, -1, Optional.empty(), Optional.empty());

  public static LeaderHint of(
      ClusterImage image, TopicImage topic, int partition, String listenerName) {
    PartitionImage state = topic == null ? null : topic.partition(partition);
    if (state == null) {
      return UNKNOWN;
    }
    BrokerImage leader = image.brokers().get(state.leader());
    if (leader == null || leader.fenced()) {
      return new LeaderHint(
          state.leader(), state.leaderEpoch(), Optional.empty(), Optional.empty());
    }
    return new LeaderHint(
        state.leader(),
        state.leaderEpoch(),
        Optional.ofNullable(leader.listeners().get(listenerName)),
        leader.rack());
  }

  /** Names this leader in the response to a write. */
  public void addTo(ProduceResponseData response, PartitionProduceResponse part) {
    part.currentLeader().setLeaderId(leaderId).setLeaderEpoch(leaderEpoch);
    if (endpoint.isPresent() && response.nodeEndpoints().find(leaderId) == null) {
      Keyed.add(
          response.nodeEndpoints(),
          new NodeEndpoint()
              .setNodeId(leaderId)
              .setHost(endpoint.get().host())
              .setPort(endpoint.get().port())
              .setRack(rack.orElse(null)));
    }
  }
}
