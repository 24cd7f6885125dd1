package milena.metadata.decision;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.common.Outcome;
import milena.metadata.BrokerEvent;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.HiddenConfig;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;

/**
 * Collects the events of a decision so far, and the image after them. Later items of a request see
 * the effects of earlier ones.
 */
final class MetadataDelta {
  private final List<MetadataEvent> events = new ArrayList<>();
  private ClusterImage image;

  MetadataDelta(ClusterImage image) {
    this.image = image;
  }

  /** Runs a decision. An exception of Kafka's rejects it, and discards its events. */
  static Proposal<Outcome> allOrNothing(ClusterImage image, Consumer<MetadataDelta> decision) {
    MetadataDelta delta = new MetadataDelta(image);
    try {
      decision.accept(delta);
      return delta.propose(Outcome.SUCCESS);
    } catch (ApiException e) {
      return Proposal.reply(Outcome.of(e));
    }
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

  /** Gives a resource these settings, unless it has them; returns whether they have changed. */
  boolean replaceConfig(ConfigResource resource, Map<String, String> settings) {
    boolean isNew = !image.config(resource).equals(settings);
    if (isNew) {
      add(new ClusterEvent.ConfigsReplaced(resource, settings));
    }
    return isNew;
  }

  <T> void replaceConfig(HiddenConfig<T> config, T value) {
    if (!config.in(image).equals(value)) {
      add(config.replacedBy(value));
    }
  }

  void replaceDegradations(int brokerId, Map<Uuid, Degradation> all) {
    if (!Degradation.of(image, brokerId).equals(all)) {
      add(new BrokerEvent.DegradationsReplaced(brokerId, all));
    }
  }

  void set(HiddenConfig.Flag flag) {
    if (!flag.isSet(image)) {
      add(flag.event());
    }
  }

  List<MetadataEvent> events() {
    return List.copyOf(events);
  }

  int size() {
    return events.size();
  }

  <R> Proposal<R> propose(R reply) {
    return new Proposal<>(events, reply);
  }

  /**
   * Decides each item of a request by itself, in order. An exception of Kafka's rejects only its
   * item.
   */
  <T> Proposal<List<Outcome>> proposeEach(List<T> items, Function<T, Outcome> decision) {
    List<Outcome> outcomes = new ArrayList<>(items.size());
    for (T item : items) {
      try {
        outcomes.add(decision.apply(item));
      } catch (ApiException rejection) {
        outcomes.add(Outcome.of(rejection));
      }
    }
    return propose(List.copyOf(outcomes));
  }
}
