package milena.node.actors;

import java.nio.file.Path;
import java.util.Optional;
import milena.common.Problem;
import milena.common.Problems;
import milena.metadata.ClusterImage;
import milena.metadata.Rollback;

/**
 * Reports a {@link Rollback} until an operator accepts it.
 *
 * @param forkedLog this node's metadata log from before a rollback, if it has kept one
 */
record RollbackAlert(Problems problems, Optional<Path> forkedLog) {
  private static final String KEY = "rollback";
  private static final String FORK_KEY = "forked metadata log";

  void update(ClusterImage image) {
    Rollback rollback = Rollback.of(image);
    if (rollback.isAccepted()) {
      problems.end(KEY, "The rollback of the metadata was accepted.");
      problems.end(FORK_KEY, null);
      return;
    }
    String text =
        ("The cluster's metadata was rolled back: %s. Recent changes of topics, configs, ACLs and users may"
                + " be lost, so retention, compaction and offset expiry are paused. Repeat"
                + " those changes, then run: milena cluster accept-rollback")
            .formatted(rollback.cause());
    problems.report(KEY, new Problem(Problem.Kind.DATA_AT_RISK, Problem.CLUSTER, text));
    forkedLog.ifPresent(this::reportFork);
  }

  private void reportFork(Path log) {
    int nodeId = problems.nodeId();
    String text =
        "The metadata log of controller %d had forked from the quorum's. It is kept in %s, with changes that the cluster has lost."
            .formatted(nodeId, log);
    problems.report(FORK_KEY, new Problem(Problem.Kind.DATA_AT_RISK, nodeId, text));
  }
}
