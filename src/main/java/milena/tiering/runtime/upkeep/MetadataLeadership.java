package milena.tiering.runtime.upkeep;

import java.util.Optional;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.QuorumState;
import milena.metadata.ClusterImage;
import milena.metadata.VerifiedImage;

/**
 * Tracks whether this node leads the metadata log, and therefore has the newest image. This class
 * is thread-safe.
 */
final class MetadataLeadership implements MetadataLog.Observer {
  /** A leader that was paused or cut off for longer may have a successor without knowing it. */
  private static final long SILENCE_MS_MAX = 5_000;

  private final int nodeId;
  private final MetadataLog log;
  private final Runnable onChange;
  private volatile boolean isLeading;

  /** Only the log's thread uses it. */
  private ClusterImage last = ClusterImage.EMPTY;

  /**
   * @param onChange called when this node begins to lead, and then when topics, settings or ACLs
   *     change. It must not block
   */
  MetadataLeadership(int nodeId, MetadataLog log, Runnable onChange) {
    this.nodeId = nodeId;
    this.log = log;
    this.onChange = onChange;
  }

  boolean isLeading() {
    return isLeading;
  }

  /**
   * The image, if this node leads and a majority of the voters has just responded to it. After a
   * rollback, remote storage may have a newer image, which must stay until the operator accepts.
   */
  Optional<VerifiedImage> newestImage() {
    QuorumState quorum = log.quorum();
    long heard =
        quorum.progress().stream()
            .filter(voter -> voter.heardMsAgo() >= 0 && voter.heardMsAgo() <= SILENCE_MS_MAX)
            .count();
    return isLeading && quorum.leader() == nodeId && 2 * heard > quorum.progress().size()
        ? VerifiedImage.of(log.image())
        : Optional.empty();
  }

  @Override
  public void onImage(ClusterImage image) {
    // Elections change none of these parts, and can wait for the next interval.
    if (isLeading
        && (image.totals() != last.totals()
            || image.configs() != last.configs()
            || image.security() != last.security())) {
      onChange.run();
    }
    last = image;
  }

  @Override
  public void onLeaderReady(long term) {
    isLeading = true;
    onChange.run();
  }

  @Override
  public void onLeadershipLost() {
    isLeading = false;
  }
}
