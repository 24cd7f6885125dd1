package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.ClusterCommands.ChangeVoter;
import milena.broker.controller.ClusterCommands.VoterChanged;
import milena.common.Outcome;
import milena.kafka.api.ControllerClient;
import milena.metadata.ImageSource;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks the controller to change the voters of the metadata log. A node has one voter, whichever
 * disk it is on, so the directory ids of the requests say nothing more.
 */
record Voters(ControllerClient controller, ImageSource images) {
  static final int PATIENCE_MS = 30_000;

  /**
   * @param clusterId the client's; null if it doesn't know
   */
  CompletionStage<Outcome> change(String clusterId, int nodeId, boolean votes, int timeoutMs) {
    boolean isOther =
        clusterId != null && !images.current().clusterId().filter(clusterId::equals).isPresent();
    return isOther
        ? CompletableFuture.completedFuture(Outcome.of(Errors.INCONSISTENT_CLUSTER_ID))
        : controller
            .<VoterChanged>ask(timeoutMs, replyTo -> new ChangeVoter(nodeId, votes, replyTo))
            .thenApply(VoterChanged::outcome);
  }
}
