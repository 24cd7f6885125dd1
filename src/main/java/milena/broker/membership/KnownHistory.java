package milena.broker.membership;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import milena.broker.controller.Controller.AnnounceNode;
import milena.broker.controller.Controller.NodeAnnounced;
import milena.broker.raft.RatisMetadataLog;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.MemberNode;
import milena.metadata.MetadataHistory;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the controller which metadata this node knows, and discards that metadata if it has forked.
 *
 * @param stored what the node knew before its restart
 * @param voter empty on a node that is only a broker
 * @param copiedTopics those in the log directories, if the voter runs on an unclean copy
 * @param restart starts a new run of the node
 */
public record KnownHistory(
    MetadataHistory stored,
    Optional<RatisMetadataLog> voter,
    Set<Uuid> copiedTopics,
    Runnable restart) {
  private static final Logger LOG = LoggerFactory.getLogger(KnownHistory.class);

  /** False while an announcement could not yet say whether the quorum may have lost entries. */
  boolean isSettled() {
    return voter.filter(RatisMetadataLog::awaitsComparison).isEmpty();
  }

  AnnounceNode announcement(MemberNode run, ClusterImage image, ActorRef<NodeAnnounced> replyTo) {
    boolean mayBeLost = voter.filter(RatisMetadataLog::mayQuorumLackEntries).isPresent();
    return new AnnounceNode(
        run,
        FormatVersion.LATEST,
        replyTo,
        image.lastSequence(),
        MetadataHistory.endOf(image),
        mayBeLost ? stored.withUnknownEnd() : stored,
        System.currentTimeMillis(),
        voter.filter(RatisMetadataLog::isSoleUncleanCopy).isPresent() ? copiedTopics : null);
  }

  /** The controller has committed that the cluster continues without events of this image. */
  void onForked(ClusterImage image) throws IOException {
    LOG.warn("This node has metadata that the controllers have lost; reloading the metadata");
    // A controller that is not a voter yet has its image from another controller.
    if (voter.isPresent()
        && MetadataHistory.of(voter.get().image()).contains(MetadataHistory.endOf(image))) {
      voter.get().markForked();
    }
    restart.run();
  }
}
