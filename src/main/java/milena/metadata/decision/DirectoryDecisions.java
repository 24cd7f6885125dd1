package milena.metadata.decision;

import java.util.List;
import milena.common.Outcome;
import milena.metadata.AssignedReplica;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import milena.metadata.election.Election;
import milena.metadata.recovery.RecoveryEvent.DirectoryFailed;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides which log directory holds each replica (KIP-858). A broker with several directories
 * chooses one and reports it, so that the controller knows which replicas a failed directory takes
 * down.
 */
public record DirectoryDecisions(ElectionRules rules) {

  /**
   * Decides each assignment separately, in order. A replica in a failed or unknown directory leaves
   * the ISR and its leadership. So does a replica that has failed by itself, but it may lead again
   * after it returns. A replica that moved because its directory was lost is empty, and leads only
   * if it is the only one.
   */
  public Proposal<List<Outcome>> assign(
      ClusterImage image, int brokerId, long brokerEpoch, List<AssignedReplica> replicas) {
    if (!image.hasBroker(brokerId, brokerEpoch)) {
      Outcome stale = Outcome.of(Errors.STALE_BROKER_EPOCH);
      return Proposal.reply(replicas.stream().map(replica -> stale).toList());
    }
    MetadataDelta delta = new MetadataDelta(image);
    BrokerImage broker = image.brokers().get(brokerId);
    return delta.proposeEach(replicas, replica -> assign(delta, broker, replica));
  }

  private Outcome assign(MetadataDelta delta, BrokerImage broker, AssignedReplica replica) {
    if (delta.image().topic(replica.id().topicId()) == null) {
      return Outcome.of(Errors.UNKNOWN_TOPIC_ID);
    }
    PartitionImage partition = delta.image().partition(replica.id());
    if (partition == null) {
      return Outcome.of(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    if (!partition.replicas().contains(broker.id())) {
      return Outcome.of(Errors.NOT_LEADER_OR_FOLLOWER);
    }
    Uuid before = partition.directoryOf(broker.id());
    boolean hadFailed = PartitionImage.NOWHERE.equals(before);
    boolean isEmpty = !hadFailed && !ElectionRules.isOnline(broker, before);
    if (!replica.directory().equals(before)) {
      delta.add(
          new TopicEvent.PartitionChanged(
              replica.id(), partition.withDirectory(broker.id(), replica.directory())));
    }
    PartitionSweep sweep = new PartitionSweep(rules, delta);
    if (PartitionImage.NOWHERE.equals(replica.directory())) {
      sweep.one(replica.id(), PartitionSweep.leaving(broker.id()));
    } else if (!ElectionRules.isOnline(broker, replica.directory())) {
      new RecoveryDecisions(rules).apply(delta, replica.id(), new DirectoryFailed(broker.id()));
    } else if (hadFailed || isEmpty && partition.replicas().size() == 1) {
      sweep.one(replica.id(), Election::elect);
    } else if (isEmpty && partition.lastKnownLeader() == broker.id() && !partition.hasLeader()) {
      // The new replica is empty; as leader it would truncate the others.
      delta.add(
          new TopicEvent.PartitionChanged(
              replica.id(), delta.image().partition(replica.id()).withoutLastLeader()));
    }
    return Outcome.SUCCESS;
  }
}
