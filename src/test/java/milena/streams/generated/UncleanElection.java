package milena.streams.generated;

import java.util.List;
import java.util.concurrent.Phaser;
import milena.testkit.MilenaCluster;

/**
 * Truncates the topics of several cases at once. When all have arrived, one replica stops. When all
 * have arrived again, it replaces the other replica, and what was written in between is lost.
 */
final class UncleanElection extends Phaser {
  private static final int LEADER = 2;
  private static final int FOLLOWER = 3;
  static final List<Integer> REPLICAS = List.of(LEADER, FOLLOWER);

  private final MilenaCluster cluster;
  private volatile Throwable failure;
  private volatile boolean isLeaderStopped;

  UncleanElection(MilenaCluster cluster, int cases) {
    super(cases);
    this.cluster = cluster;
  }

  void awaitNextStep() {
    arriveAndAwaitAdvance();
    if (failure != null) {
      throw new AssertionError("The unclean election failed", failure);
    }
  }

  @Override
  protected boolean onAdvance(int phase, int cases) {
    try {
      if (phase == 0 && cases > 0) {
        cluster.stopNode(FOLLOWER);
        return false;
      } else if (phase == 1) {
        cluster.stopNode(LEADER);
        isLeaderStopped = true;
        cluster.startNode(FOLLOWER);
      }
    } catch (RuntimeException e) {
      failure = e;
    }
    return true;
  }

  /** Starts the former leader, after the cases have ended. */
  void restore() {
    if (isLeaderStopped) {
      cluster.startNode(LEADER);
    }
  }
}
