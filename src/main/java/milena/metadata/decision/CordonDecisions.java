package milena.metadata.decision;

import java.util.Map;
import milena.common.Cordon;
import milena.common.Outcome;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Stores the brokers' log directories, and lets {@code cordoned.log.dirs} name only those. */
public final class CordonDecisions {
  private CordonDecisions() {}

  /** Stores a broker's {@link AnnouncedLogDirs#announcement}. */
  public static Proposal<Outcome> announce(
      ClusterImage image, int brokerId, long brokerEpoch, Map<String, String> announcement) {
    if (!image.hasBroker(brokerId, brokerEpoch)) {
      return Proposal.reply(Outcome.of(Errors.STALE_BROKER_EPOCH));
    }
    MetadataDelta delta = new MetadataDelta(image);
    delta.replaceConfig(HiddenConfig.logDirs(brokerId), announcement);
    return delta.propose(Outcome.SUCCESS);
  }

  /** Validates a new value. One that arrives at a controller listener has passed no broker. */
  static Outcome check(ClusterImage image, ConfigResource resource, Map<String, String> settings) {
    String value = settings.get(Cordon.SETTING);
    if (value == null || value.equals(image.config(resource).get(Cordon.SETTING))) {
      return Outcome.SUCCESS;
    }
    return image.brokers().keySet().stream()
        .filter(id -> resource.equals(new ConfigResource(ConfigResource.Type.BROKER, "" + id)))
        .findAny()
        .flatMap(id -> new AnnouncedLogDirs(image, id).problem(value))
        .map(problem -> Outcome.of(Errors.INVALID_CONFIG, problem))
        .orElse(Outcome.SUCCESS);
  }
}
