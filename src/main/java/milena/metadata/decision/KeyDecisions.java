package milena.metadata.decision;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import milena.common.Outcome;
import milena.common.config.LogConfig;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.HiddenConfig.Flag;
import milena.metadata.keys.KeyNames;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/** Stores which keys the brokers have, and lets a setting name only a key that all of them have. */
public final class KeyDecisions {
  private KeyDecisions() {}

  /**
   * Stores a broker's keys.
   *
   * @param ids by name, and the other entries of {@link AnnouncedKeys#of}
   * @param begins whether the broker needs a key that no change of a setting has brought into use,
   *     such as the default in its own file
   */
  public static Proposal<Outcome> announce(
      ClusterImage image, int brokerId, Map<String, String> ids, boolean begins) {
    if (!image.brokers().containsKey(brokerId)) {
      return Proposal.reply(Outcome.of(Errors.BROKER_ID_NOT_REGISTERED));
    }
    MetadataDelta delta = new MetadataDelta(image);
    // An earlier release has bound no names, and only its announcements show which keys it used.
    KeyBindings.update(delta);
    delta.replaceConfig(HiddenConfig.brokerKeys(brokerId), ids);
    if (begins) {
      delta.set(Flag.ENCRYPTION);
    }
    KeyBindings.update(delta);
    return delta.propose(Outcome.SUCCESS);
  }

  /** Judges a resource's next settings, if they name another key than its present ones. */
  static Outcome check(ClusterImage image, ConfigResource resource, Map<String, String> settings) {
    Optional<String> name = newKey(image, resource, settings);
    if (name.isEmpty()) {
      return Outcome.SUCCESS;
    }
    if (resource.type() == ConfigResource.Type.TOPIC && Topic.isInternal(resource.name())) {
      return invalid(LogConfig.ENCRYPTION_KEY + " can't be set for an internal topic.");
    }
    return everywhere(image, name.get());
  }

  /** Call it before a resource gets settings that have passed {@link #check}. */
  static void prepare(MetadataDelta delta, ConfigResource resource, Map<String, String> settings) {
    Optional<String> name = newKey(delta.image(), resource, settings);
    if (name.isPresent()) {
      delta.set(Flag.ENCRYPTION);
      KeyBindings.bind(delta, name.get());
    }
  }

  private static Optional<String> newKey(
      ClusterImage image, ConfigResource resource, Map<String, String> settings) {
    return Optional.ofNullable(settings.get(LogConfig.ENCRYPTION_KEY))
        .filter(name -> !name.equals(image.config(resource).get(LogConfig.ENCRYPTION_KEY)))
        .map(String::trim)
        .filter(name -> !name.isEmpty());
  }

  private static Outcome everywhere(ClusterImage image, String name) {
    String lacking =
        image.brokers().keySet().stream()
            .filter(broker -> !AnnouncedKeys.of(image, broker).containsKey(name))
            .sorted()
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    if (!lacking.isEmpty()) {
      return invalid(
          "The key %s is missing or erased on these brokers: %s. Add its line to their key files."
              .formatted(name, lacking));
    }
    return AnnouncedKeys.conflict(image, name)
        .or(() -> otherThanBound(image, name))
        .map(KeyDecisions::invalid)
        .orElse(Outcome.SUCCESS);
  }

  private static Optional<String> otherThanBound(ClusterImage image, String name) {
    return Optional.ofNullable(KeyNames.bound(image).get(name))
        .filter(id -> !AnnouncedKeys.idsNamed(image, name).contains(id))
        .map(
            id ->
                "The name %s belongs to the key %s, but the brokers have another key under it. Keep both keys in the key file, under different names."
                    .formatted(name, id));
  }

  private static Outcome invalid(String message) {
    return Outcome.of(Errors.INVALID_CONFIG, message);
  }
}
