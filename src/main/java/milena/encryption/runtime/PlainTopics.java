package milena.encryption.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import milena.common.Problem;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.metadata.keys.StoredKeys;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * Warns about topics whose encryption was switched off. The warning lasts for an hour after the
 * change. It also lasts while the topic has encrypted records, unless the topic's own key setting
 * is explicitly empty. This class is not thread-safe.
 */
final class PlainTopics {
  private static final long WARNING_MS = 3_600_000;

  private final Map<String, Long> lostAtMs = new HashMap<>();
  private ClusterImage last = ClusterImage.EMPTY;
  private boolean hadDefault;

  /**
   * @param encrypted the topics with encrypted records on this broker
   */
  Optional<Problem> review(
      ClusterImage image, boolean hasDefault, Set<String> encrypted, long nowMs) {
    if (last.configs() != image.configs() || !lostAtMs.isEmpty()) {
      for (TopicImage topic : last.topics().values()) {
        String name = topic.name();
        if (image.topic(topic.id()) == null) {
          lostAtMs.remove(name);
        } else if (hasKey(last, name, hadDefault) && !hasKey(image, name, hasDefault)) {
          lostAtMs.put(name, nowMs);
        } else if (ownKey(last, name) == null && ownKey(image, name) != null) {
          lostAtMs.remove(name); // the operator has followed the warning
        }
      }
    }
    last = image;
    hadDefault = hasDefault;
    lostAtMs.values().removeIf(atMs -> nowMs - atMs > WARNING_MS);
    SortedSet<String> plain = new TreeSet<>(lostAtMs.keySet());
    encrypted.stream().filter(topic -> ownKey(image, topic) == null).forEach(plain::add);
    plain.removeIf(topic -> image.topic(topic) == null || hasKey(image, topic, hasDefault));
    return plain.isEmpty() ? Optional.empty() : Optional.of(warning(image, plain));
  }

  private static Problem warning(ClusterImage image, Set<String> topics) {
    boolean isExplicit = topics.stream().allMatch(topic -> ownKey(image, topic) != null);
    return new Problem(
        Problem.Kind.KEY_WARNING,
        Problem.CLUSTER,
        ("Encryption is switched off for %s: new records are stored unencrypted, and"
                + " compaction rewrites the encrypted records as plaintext. Set %s to a key,"
                + " %s.")
            .formatted(
                StoredKeys.some(topics),
                LogConfig.ENCRYPTION_KEY,
                isExplicit
                    ? "unless this is intended. This warning clears an hour after the change"
                    : "or to the empty value if this is intended"));
  }

  private static boolean hasKey(ClusterImage image, String topic, boolean hasDefault) {
    String own = ownKey(image, topic);
    return own == null ? hasDefault && !Topic.isInternal(topic) : !own.isBlank();
  }

  private static String ownKey(ClusterImage image, String topic) {
    return image
        .config(new ConfigResource(ConfigResource.Type.TOPIC, topic))
        .get(LogConfig.ENCRYPTION_KEY);
  }
}
