package milena.simulation;

import java.nio.ByteBuffer;
import milena.log.MemoryLog;
import milena.log.producer.AppendOutcome;
import milena.log.producer.AppendOutcome.Appended;
import milena.log.producer.AppendOutcome.Refused;
import milena.metadata.decision.ReplicaEvidence.Cut;
import milena.metadata.decision.ReplicaEvidence.Verdict;
import milena.record.RecordBatch;
import milena.replication.FollowerState;
import milena.simulation.SimulatedReplica.Fetch;
import milena.simulation.SimulatedReplica.Fetched;

/** A follower's fetch loop sends requests to the leader, and appends or truncates in response. */
final class SimulatedFetcher {
  private final SimulatedReplica replica;
  private final SimulatedBroker broker;
  private final ReplicationWorld world;
  private final Invariants invariants;
  private final MemoryLog log;
  private long fetchNumber;

  SimulatedFetcher(SimulatedReplica replica, SimulatedBroker broker, ReplicationWorld world) {
    this.replica = replica;
    this.broker = broker;
    this.world = world;
    this.invariants = world.invariants(replica.partition);
    this.log = replica.log;
  }

  void fetch() {
    long number = ++fetchNumber;
    FollowerState asking = replica.follower();
    int to = asking.leader();
    Fetch fetch =
        new Fetch(
            replica.id,
            broker.brokerEpoch(),
            number,
            asking.leaderEpoch(),
            log.end(),
            log.latestEpoch(),
            log.start(),
            replica.tier != null && replica.tier.skipsCopied && log.latestEpoch() < 0);
    world.network.sendCarelessly(
        replica.id, to, () -> world.replica(to, replica.partition).receives(fetch));
    world.happenings.in(
        200,
        broker.alive(
            () -> {
              if (replica.follower() == asking && fetchNumber == number) {
                fetch();
              }
            }));
  }

  void onFetched(Fetched fetched) {
    Fetch fetch = fetched.fetch();
    FollowerState follower = replica.follower();
    boolean expected =
        broker.isUp()
            && follower != null
            && fetch.number() == fetchNumber
            && fetch.brokerEpoch() == broker.brokerEpoch()
            && fetch.leaderEpoch() == follower.leaderEpoch();
    if (!expected || fetched.state() == null) {
      return; // the timer fetches again
    }
    FollowerState.Step step = follower.onAnswer(fetched.state(), log.end(), log::endOffsetForEpoch);
    if (step instanceof FollowerState.TruncateTo truncate
            && !mayTruncate(truncate.offset(), fetched.state())
        || step instanceof FollowerState.StartAt && !mayTruncate(0, fetched.state())) {
      return; // the timer fetches again
    }
    if (step instanceof FollowerState.TruncateTo truncate) {
      log.truncateTo(truncate.offset());
      world.trace("%s has cut its log", replica);
      invariants.truncated(replica);
      follower.onTruncated(log.end());
      replica.setHighWatermark(follower.highWatermark());
    } else if (step instanceof FollowerState.StartAt start) {
      log.restartAt(start.offset());
      world.trace("%s has started over", replica);
      invariants.truncated(replica);
      follower.onStartedAt(start.offset());
      replica.setHighWatermark(follower.highWatermark());
    } else if (step instanceof FollowerState.StartBehind start) {
      if (!replica.tier.mayStartBehind()) {
        return; // the timer fetches again
      }
      log.restartBehind(fetched.moved());
      world.tiering.invariants.leavesToStore(replica, log.start(), log.localStart());
      world.trace("%s has begun behind the store", replica);
      invariants.truncated(replica);
      follower.onStartedAt(start.history().localStart());
      replica.setHighWatermark(follower.highWatermark());
    } else if (take(fetched)) {
      follower.onTaken(fetched.state().highWatermark(), log.end());
      replica.setHighWatermark(Math.max(replica.highWatermark(), follower.highWatermark()));
      invariants.committed(replica);
    } else {
      return; // the timer fetches again
    }
    fetch();
  }

  private boolean mayTruncate(long offset, FollowerState.Answer answer) {
    long from = Math.max(offset, Math.max(log.start(), answer.logStart()));
    if (from >= log.end()) {
      return true;
    }
    Cut cut =
        new Cut(
            log.epochs().epochOf(from - 1),
            from,
            log.latestEpoch(),
            replica.highWatermark(),
            answer.highWatermark());
    boolean deletesAnyway =
        world.bug == Bug.TRUNCATE_COMMITTED
            || world.bug == Bug.TRUST_OWN_HIGH_WATERMARK && from >= replica.highWatermark();
    Verdict verdict = deletesAnyway ? Verdict.DELETE : replica.evidence().judge(cut);
    world.trace("%s is to make %s: %s", replica, cut, verdict);
    if (verdict.keeps()) {
      broker.report(replica.evidence().claim(cut, verdict));
      return false;
    }
    world.ifOperated(operator -> operator.truncates(replica, from, verdict != Verdict.DELETE));
    replica.disk.checkpoint = Math.min(replica.disk.checkpoint, from);
    return true;
  }

  private boolean take(Fetched fetched) {
    ByteBuffer records = fetched.records();
    log.raiseStart(fetched.state().logStart());
    if (world.bug == Bug.NO_START_WITHIN_A_BATCH
        && records.hasRemaining()
        && RecordBatch.at(records, 0).baseOffset() < log.end()) {
      return false;
    }
    int epoch =
        world.bug == Bug.TAKE_LATER_EPOCHS ? Integer.MAX_VALUE : fetched.fetch().leaderEpoch();
    AppendOutcome outcome = log.appendAsFollower(records, epoch);
    if (outcome instanceof Refused refused) {
      world.trace("%s does not take it: %s", replica, refused.message());
    }
    return outcome instanceof Appended;
  }
}
