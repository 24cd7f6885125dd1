package milena.node;

import java.time.Duration;
import java.util.Optional;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;

/**
 * Decides whether a started broker is ready, so that a rolling restart can continue with the next
 * node. The broker is ready once its replicas are back in the ISR. It stays ready if a replica
 * falls behind later, because turning clients away would not help.
 */
final class Readiness {
  /** After that, slow replicas no longer hold up a rolling restart. */
  private final Duration catchUpLimit;

  private final int nodeId;
  private final long startNanos;
  private volatile boolean caughtUp;

  Readiness(int nodeId, long startNanos, Duration catchUpLimit) {
    this.catchUpLimit = catchUpLimit;
    this.nodeId = nodeId;
    this.startNanos = startNanos;
  }

  /** Why the broker is not ready; empty if it is. */
  Optional<String> obstacle(ClusterImage image, boolean isFenced, long nanos) {
    if (isFenced) {
      return Optional.of("the controller has fenced this broker or does not respond to it");
    }
    if (!caughtUp) {
      long behind = behind(image);
      if (behind > 0 && nanos - startNanos < catchUpLimit.toNanos()) {
        return Optional.of(
            behind + (behind == 1 ? " replica is" : " replicas are") + " not in sync yet");
      }
      caughtUp = true;
    }
    return Optional.empty();
  }

  /** Counts replicas that have a leader and are not demoted; a reassignment may take its time. */
  private long behind(ClusterImage image) {
    long behind = 0;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.hasLeader()
            && partition.replicasBefore().contains(nodeId)
            && !partition.isr().contains(nodeId)
            && Degradation.ofReplicas(image, partition).apply(nodeId).stage()
                != Degradation.Stage.DEMOTED) {
          behind++;
        }
      }
    }
    return behind;
  }
}
