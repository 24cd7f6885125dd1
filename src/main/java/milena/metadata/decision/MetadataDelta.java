package milena.metadata.decision;

import java.util.ArrayList;
import java.util.List;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;

/**
 * The events of a decision so far, and the image after them. Later items of a request see the
 * effects of earlier ones.
 */
final class MetadataDelta {
  private final List<MetadataEvent> events = new ArrayList<>();
  private ClusterImage image;

  MetadataDelta(ClusterImage image) {
    this.image = image;
  }

  ClusterImage image() {
    return image;
  }

  /** The number of the next event. */
  long nextSequence() {
    return image.lastSequence() + 1;
  }

  void add(MetadataEvent event) {
    image = image.apply(event);
    events.add(event);
  }

  void addAll(List<? extends MetadataEvent> added) {
    added.forEach(this::add);
  }

  int size() {
    return events.size();
  }

  <R> Proposal<R> propose(R reply) {
    return new Proposal<>(events, reply);
  }
}
