package milena.metadata;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Lets tests delete replicas without a controller. */
public final class Permits {
  private Permits() {}

  public static Optional<DeletionPermit> toDelete(Uuid topicId) {
    return VerifiedImage.of(ClusterImage.EMPTY).map(image -> DeletionPermit.of(image, topicId));
  }
}
