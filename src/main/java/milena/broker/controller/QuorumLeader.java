package milena.broker.controller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.QuorumState;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks the progress of voters and observers, and changes the voters, while this node leads the
 * quorum. None of this is in the metadata, so it doesn't wait for the controller's commits. Only
 * the gateway's actor may use it.
 */
public final class QuorumLeader {

  private final MetadataLog log;
  private final QuorumVoters voters = new QuorumVoters();
  private final QuorumObservers observers = new QuorumObservers();
  private CompletableFuture<Boolean> testCommit = CompletableFuture.completedFuture(false);

  QuorumLeader(MetadataLog log) {
    this.log = log;
  }

  /** Records a heartbeat, and the voters' progress if that is due. */
  void heardBroker(int brokerId, long appliedSequence) {
    long nowMs = nowMs();
    observers.heard(brokerId, appliedSequence, log.image().lastSequence(), nowMs);
    if (voters.isDue(nowMs)) {
      voters.update(log.quorum(), nowMs);
    }
  }

  /** Records an announcement, which is the heartbeat of a node that is not a broker. */
  void heardNode(int nodeId, long appliedSequence) {
    if (appliedSequence > 0 && !log.image().brokers().containsKey(nodeId)) {
      observers.heard(nodeId, appliedSequence, log.image().lastSequence(), nowMs());
    }
  }

  QuorumState describe() {
    long nowMs = nowMs();
    return observers.addTo(voters.update(log.quorum(), nowMs), log::entryOf, nowMs);
  }

  /** Proves that an idle quorum works. Concurrent requests share one commit. */
  CompletionStage<Controller.QuorumDescribed> describeAfterCommit() {
    if (testCommit.isDone()) {
      testCommit = log.testCommit().toCompletableFuture();
    }
    return testCommit.thenApply(
        isCommitted ->
            isCommitted
                ? new Controller.QuorumDescribed(Outcome.SUCCESS, log.quorum())
                : new Controller.QuorumDescribed(
                    Outcome.of(Errors.NOT_CONTROLLER), QuorumState.UNKNOWN));
  }

  /** Changes the voters, unless that would leave a node without metadata. */
  CompletionStage<Outcome> changeVoter(int nodeId, boolean votes) {
    Outcome allowed = check(log.image(), nodeId, votes);
    return allowed.ok()
        ? log.changeVoter(nodeId, votes)
        : CompletableFuture.completedFuture(allowed);
  }

  private static Outcome check(ClusterImage image, int nodeId, boolean votes) {
    boolean isRunning = image.membership().nodes().containsKey(nodeId);
    if (!votes) {
      // A controller that no longer votes gets no metadata, and its broker would use old ones.
      return isRunning
          ? invalid("Controller %d is running. Stop it first.".formatted(nodeId))
          : Outcome.SUCCESS;
    }
    return isRunning
        ? Outcome.SUCCESS
        : invalid("Controller %d is not running. Start it first.".formatted(nodeId));
  }

  private static Outcome invalid(String why) {
    return Outcome.of(Errors.INVALID_REQUEST, why);
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
