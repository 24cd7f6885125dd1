package milena.broker.controller;

import milena.broker.controller.Controller.BrokerHeartbeat;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.QuorumState;

/** How far voters and observers are in the metadata log, as its leader knows. */
final class QuorumProgress {
  private final MetadataLog log;
  private final QuorumVoters voters = new QuorumVoters();
  private final QuorumObservers observers = new QuorumObservers();

  QuorumProgress(MetadataLog log) {
    this.log = log;
  }

  /** Records a heartbeat, and the voters' progress if that is due. */
  void heard(BrokerHeartbeat beat, long nowMs) {
    observers.heard(beat.brokerId(), beat.appliedSequence(), log.image().lastSequence(), nowMs);
    if (voters.isDue(nowMs)) {
      voters.update(log.quorum(), nowMs);
    }
  }

  /** Records an announcement, which is the heartbeat of a node that is no broker. */
  void heard(Controller.AnnounceNode announcement, long nowMs) {
    int id = announcement.node().id();
    if (announcement.appliedSequence() > 0 && !log.image().brokers().containsKey(id)) {
      observers.heard(id, announcement.appliedSequence(), log.image().lastSequence(), nowMs);
    }
  }

  QuorumState describe(long nowMs) {
    return observers.addTo(voters.update(log.quorum(), nowMs), log::entryOf, nowMs);
  }

  void forget() {
    voters.forget();
    observers.forget();
  }
}
