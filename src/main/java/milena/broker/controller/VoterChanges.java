package milena.broker.controller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.ClusterCommands.ChangeVoter;
import milena.broker.controller.ClusterCommands.VoterChanged;
import milena.broker.raft.MetadataLog;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.decision.ReadableMetadata;
import org.apache.kafka.common.protocol.Errors;

/** Changes the voters at a client's request, unless that would leave a node without metadata. */
final class VoterChanges {
  private VoterChanges() {}

  static void carryOut(ChangeVoter change, MetadataLog log) {
    Outcome allowed = check(change, log.image());
    CompletionStage<Outcome> done =
        allowed.ok()
            ? log.changeVoter(change.nodeId(), change.votes())
            : CompletableFuture.completedFuture(allowed);
    done.thenAccept(outcome -> change.replyTo().tell(new VoterChanged(outcome)));
  }

  private static Outcome check(ChangeVoter change, ClusterImage image) {
    boolean isRunning = image.membership().nodes().containsKey(change.nodeId());
    if (!change.votes()) {
      // A controller that no longer votes gets no metadata, and its broker would use old ones.
      return isRunning
          ? invalid("Controller %d is running. Stop it first.".formatted(change.nodeId()))
          : Outcome.SUCCESS;
    }
    // Nodes of earlier releases find only the controllers that are in their settings.
    return isRunning
        ? ReadableMetadata.check(image, ReadableMetadata.WITH_GROUP_PROTOCOLS)
        : invalid("Controller %d is not running. Start it first.".formatted(change.nodeId()));
  }

  private static Outcome invalid(String why) {
    return Outcome.of(Errors.INVALID_REQUEST, why);
  }
}
