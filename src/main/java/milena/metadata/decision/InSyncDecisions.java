package milena.metadata.decision;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.InSyncChange;
import milena.metadata.InSyncChange.Member;
import milena.metadata.PartitionImage;
import milena.metadata.election.Election;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides leaders' requests to change the ISR. Rejects former leaders, outdated requests, and
 * replicas that may have lost data or are about to stop (KIP-497, KIP-841, KIP-903).
 */
public record InSyncDecisions(ElectionRules rules) {

  /** Decides each change separately, in order. */
  public Proposal<List<Outcome>> alter(
      ClusterImage image, int leader, long leaderBrokerEpoch, List<InSyncChange> changes) {
    if (!image.hasBroker(leader, leaderBrokerEpoch)) {
      Outcome stale = Outcome.of(Errors.STALE_BROKER_EPOCH);
      return Proposal.reply(changes.stream().map(change -> stale).toList());
    }
    MetadataDelta delta = new MetadataDelta(image);
    return delta.proposeEach(changes, change -> alter(delta, leader, change));
  }

  private Outcome alter(MetadataDelta delta, int leader, InSyncChange change) {
    List<Integer> isr = change.inSync().stream().map(Member::brokerId).toList();
    Outcome objection = objection(delta.image(), leader, change, isr);
    if (objection.ok()) {
      new PartitionSweep(rules, delta)
          .one(change.id(), (old, terms) -> Optional.of(Election.withInSync(old, isr, terms)));
    }
    return objection;
  }

  private static Outcome objection(
      ClusterImage image, int leader, InSyncChange change, List<Integer> isr) {
    if (image.topic(change.id().topicId()) == null) {
      return Outcome.of(Errors.UNKNOWN_TOPIC_ID);
    }
    PartitionImage partition = image.partition(change.id());
    if (partition == null) {
      return Outcome.of(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    if (change.leaderEpoch() > partition.leaderEpoch()
        || change.partitionEpoch() > partition.partitionEpoch()) {
      return Outcome.of(Errors.NOT_CONTROLLER); // the leader knows more than this image
    }
    if (change.leaderEpoch() < partition.leaderEpoch()) {
      return Outcome.of(Errors.FENCED_LEADER_EPOCH);
    }
    if (change.partitionEpoch() < partition.partitionEpoch()) {
      return Outcome.of(Errors.INVALID_UPDATE_VERSION);
    }
    if (partition.leader() != leader
        || !isr.contains(leader)
        || !partition.replicas().containsAll(isr)
        || new HashSet<>(isr).size() < isr.size()) {
      return Outcome.of(Errors.INVALID_REQUEST);
    }
    for (Member member : change.inSync()) {
      if (!isEligible(image, partition, member)) {
        return Outcome.of(
            Errors.INELIGIBLE_REPLICA,
            "Broker %d is fenced, is shutting down, or has another broker epoch"
                .formatted(member.brokerId()));
      }
    }
    return Outcome.SUCCESS;
  }

  private static boolean isEligible(ClusterImage image, PartitionImage partition, Member member) {
    return ElectionRules.canLead(image, partition, member.brokerId())
        && (member.brokerEpoch() < 0
            || member.brokerEpoch() == image.brokers().get(member.brokerId()).epoch());
  }
}
