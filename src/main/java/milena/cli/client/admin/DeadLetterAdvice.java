package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.cli.client.CommandFailure;
import milena.cli.client.Configs;
import milena.cli.client.Topics;
import milena.common.config.GroupDefaults;
import milena.common.config.LogConfig;
import milena.share.deadletter.DeadLetterTopic;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/** Checks whether the dead-letter topic that a group's settings name can do its job. */
final class DeadLetterAdvice {
  private static final String PREFIX = "errors.deadletterqueue.";
  private static final int TOPICS_NAMED_MAX = 3;

  private final Admin admin;
  private final List<String> warnings = new ArrayList<>();

  private DeadLetterAdvice(Admin admin) {
    this.admin = admin;
  }

  /**
   * The warnings about a change of settings, as far as the user may see the topics and brokers.
   *
   * @param changed count even if the broker that responds doesn't have them yet
   */
  static List<String> after(Admin admin, ConfigResource resource, Map<String, String> changed) {
    DeadLetterAdvice advice = new DeadLetterAdvice(admin);
    if (resource.type() == ConfigResource.Type.GROUP
        && changed.keySet().stream().anyMatch(name -> name.startsWith(PREFIX))) {
      try {
        Config group = Configs.of(admin, resource);
        String topic = GroupDefaults.DEAD_LETTER_TOPIC;
        String copies = GroupDefaults.DEAD_LETTER_COPIES;
        advice.check(
            changed.getOrDefault(topic, value(group, topic)).strip(),
            Boolean.parseBoolean(changed.getOrDefault(copies, value(group, copies)).strip()));
      } catch (KafkaException | CommandFailure e) {
        advice.warnings.add("The dead-letter topic could not be checked: " + e.getMessage());
      }
    }
    return advice.warnings;
  }

  private void check(String name, boolean copies) {
    if (name.isEmpty()) {
      return;
    }
    Set<String> all = Topics.all(admin);
    int brokerId = await(admin.describeCluster().nodes()).iterator().next().id();
    Config broker = Configs.of(admin, Configs.broker(brokerId));
    Config topic =
        all.contains(name) ? Configs.of(admin, Configs.topic(name)) : new Config(List.of());
    boolean isCompacted = value(topic, "cleanup.policy").contains("compact");
    new DeadLetterTopic(
            name,
            all.contains(name),
            Boolean.parseBoolean(value(topic, PREFIX + "group.enable")),
            Boolean.parseBoolean(value(broker, PREFIX + "auto.create.topics.enable")),
            value(broker, PREFIX + "topic.name.prefix"))
        .defect(isCompacted, copies)
        .ifPresent(
            defect -> warnings.add("The group will lose its dead-letter records: " + defect + "."));
    if (isCompacted && copies) {
      warnings.add(
          name
              + " is compacted: it rejects dead-letter records without a key, and keeps only the latest of each key.");
    }
    if (copies && !isEncrypted(all.contains(name) ? topic : broker)) {
      checkEncryptedSources(name, all);
    }
  }

  /** Checks all topics, since the group may subscribe to any of them later. */
  private void checkEncryptedSources(String name, Set<String> all) {
    List<String> encrypted =
        await(admin.describeConfigs(all.stream().map(Configs::topic).toList()).all())
            .entrySet()
            .stream()
            .filter(each -> isEncrypted(each.getValue()))
            .map(each -> each.getKey().name())
            .sorted()
            .limit(TOPICS_NAMED_MAX)
            .toList();
    if (!encrypted.isEmpty()) {
      warnings.add(
          "%s is not encrypted, so it gets no copies of records from encrypted topics such as %s. Set %s on it."
              .formatted(name, String.join(", ", encrypted), LogConfig.ENCRYPTION_KEY));
    }
  }

  private static boolean isEncrypted(Config config) {
    return !value(config, LogConfig.ENCRYPTION_KEY).isEmpty();
  }

  private static String value(Config config, String name) {
    ConfigEntry entry = config.get(name);
    return entry == null || entry.value() == null ? "" : entry.value().strip();
  }
}
