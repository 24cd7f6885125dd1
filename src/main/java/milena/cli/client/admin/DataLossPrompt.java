package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import milena.cli.client.CommandFailure;
import milena.cli.client.Configs;
import milena.cli.client.Confirmation;
import milena.cli.client.OffsetQueries;
import milena.cli.client.StartingPoint;
import milena.cli.client.Terminal;
import milena.cli.client.Topics;
import milena.cli.client.admin.CleanupChange.Cleanup;
import milena.common.config.TierConfig;
import milena.lag.OffsetResetPlan.Range;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;

/** Counts the stored records that a command would destroy, and has the user confirm that. */
record DataLossPrompt(Admin admin, Confirmation confirmation) {
  /** How many topics a prompt describes. */
  private static final int TOPICS_SHOWN = 5;

  void confirmDeletion(List<String> topics) {
    if (confirmation.isGiven() || !Terminal.isPresent()) {
      return;
    }
    List<String> described = new ArrayList<>();
    for (TopicDescription topic : Topics.describe(admin, topics)) {
      described.add(
          hasLeaders(topic)
              ? "%s (up to %d records)".formatted(topic.name(), count(ranges(topic).values()))
              : topic.name() + " (a partition has no leader)");
    }
    confirmation.askAtTerminal(
        "This deletes " + String.join(", ", described) + " and the groups' offsets for them.",
        topics.size() == 1 ? topics.get(0) : "yes");
  }

  /** Passes silently if no stored record would be lost. */
  void confirm(CleanupChange change) {
    if (confirmation.isGiven()
        || !change.matters()
        || change.isExplicit() && !Terminal.isPresent()) {
      return;
    }
    List<String> effects = new ArrayList<>();
    for (Map.Entry<String, Config> topic : settingsOfTopics(change).entrySet()) {
      Cleanup before = CleanupChange.before(topic.getValue());
      Cleanup after;
      try {
        after = change.after(topic.getValue());
      } catch (NumberFormatException invalid) {
        return; // the cluster rejects the change
      }
      if (after.keepsLessThan(before)) {
        effects.addAll(effects(topic.getKey(), before, after));
      }
      if (effects.size() > TOPICS_SHOWN) {
        effects.add("Further topics may lose records, too.");
        break;
      }
    }
    if (!effects.isEmpty()) {
      confirmation.require(String.join(" ", effects), "yes");
    }
  }

  /**
   * Describes what the topics' present settings delete, if their cleanup has been paused.
   *
   * @throws CommandFailure if a topic may have lost its tiering, and with it its remote records
   */
  List<String> pausedDeletions() {
    boolean mayBeTiered = mayHaveRemoteStorage();
    List<String> obstacles = new ArrayList<>();
    List<String> effects = new ArrayList<>();
    settingsOf(allTopics().stream().filter(each -> !Topic.isInternal(each.name())).toList())
        .forEach(
            (topic, settings) -> {
              Cleanup present = CleanupChange.before(settings);
              if (mayBeTiered && !present.isTiered()) {
                lostTiering(topic).ifPresent(obstacles::add);
              }
              var keepsAll = new Cleanup(Long.MAX_VALUE, Long.MAX_VALUE, false, present.isTiered());
              if (obstacles.isEmpty()) {
                effects.addAll(effects(topic, keepsAll, present));
              }
            });
    if (!obstacles.isEmpty()) {
      throw new CommandFailure(String.join(" ", obstacles));
    }
    return effects;
  }

  private boolean mayHaveRemoteStorage() {
    String broker = await(admin.describeCluster().nodes()).iterator().next().idString();
    Config settings =
        settingsOf(List.of(new ConfigResource(ConfigResource.Type.BROKER, broker))).get(broker);
    return settings == null || Boolean.parseBoolean(settings.get(TierConfig.ENABLE).value());
  }

  private Optional<String> lostTiering(String topic) {
    try {
      long remoteOnly = remoteOnly(Topics.describe(admin, List.of(topic)).iterator().next());
      return remoteOnly == 0
          ? Optional.empty()
          : Optional.of(
              "Only remote storage has %d records of %s, but the rollback has disabled its tiering. First run 'milena configs set topic %2$s remote.storage.enable=true'."
                  .formatted(remoteOnly, topic));
    } catch (KafkaException e) {
      return Optional.of(
          "Can't check whether %s has records in remote storage: %s. Bring its partitions online, or delete the topic."
              .formatted(topic, e.getMessage()));
    }
  }

  private List<ConfigResource> allTopics() {
    return Topics.all(admin).stream().map(Configs::topic).toList();
  }

  private Map<String, Config> settingsOfTopics(CleanupChange change) {
    return settingsOf(change.isOfTopic() ? List.of(change.resource()) : allTopics());
  }

  private Map<String, Config> settingsOf(List<ConfigResource> topics) {
    Map<String, Config> settings = new TreeMap<>();
    admin
        .describeConfigs(topics, new DescribeConfigsOptions().includeSynonyms(true))
        .values()
        .forEach(
            (topic, response) -> {
              try {
                settings.put(topic.name(), await(response));
              } catch (UnknownTopicOrPartitionException | AuthorizationException e) {
                // The change fails likewise, or is of a broker whose topics the user may not see.
              }
            });
    return settings;
  }

  private List<String> effects(String name, Cleanup before, Cleanup after) {
    String unknown = "The change may delete records of " + name + ", which can't be counted now.";
    try {
      TopicDescription topic = Topics.describe(admin, List.of(name)).iterator().next();
      return hasLeaders(topic) ? effects(topic, before, after) : List.of(unknown);
    } catch (KafkaException e) {
      return List.of(unknown);
    }
  }

  private List<String> effects(TopicDescription topic, Cleanup before, Cleanup after) {
    Map<TopicPartition, Range> ranges = ranges(topic);
    List<String> effects = new ArrayList<>();
    if (count(ranges.values()) == 0) {
      return effects;
    }
    String name = topic.name();
    long expiring = after.retentionMs() < before.retentionMs() ? olderThan(after, ranges) : 0;
    if (expiring > 0) {
      effects.add(
          "With retention.ms=%d, up to %d records of %s expire at once."
              .formatted(after.retentionMs(), expiring, name));
    }
    long remoteOnly = before.isTiered() ? remoteOnly(topic) : 0;
    if (after.retentionBytes() < before.retentionBytes()
        && (remoteOnly > 0 || largestBytes(topic, ranges.keySet()) > after.retentionBytes())) {
      effects.add(
          "With retention.bytes=%d, the oldest records of %s may be deleted at once."
              .formatted(after.retentionBytes(), name));
    }
    if (after.compacts() && !before.compacts()) {
      effects.add(
          "Compaction keeps only the latest record of each key in %s, and none without a key."
              .formatted(name));
    }
    if (!after.isTiered() && remoteOnly > 0) {
      effects.add(
          "Without tiering, up to %d records of %s that only remote storage has are deleted."
              .formatted(remoteOnly, name));
    }
    return effects;
  }

  private long olderThan(Cleanup limits, Map<TopicPartition, Range> ranges) {
    long oldestKeptMs = Math.max(0, System.currentTimeMillis() - limits.retentionMs());
    return OffsetQueries.resolve(admin, new StartingPoint.Time(oldestKeptMs), ranges)
        .entrySet()
        .stream()
        .mapToLong(kept -> kept.getValue() - ranges.get(kept.getKey()).start())
        .sum();
  }

  private long remoteOnly(TopicDescription topic) {
    var parts = TieredOffsetQueries.of(admin, topic).values();
    if (parts.size() < topic.partitions().size()) {
      throw new KafkaException("A leader of " + topic.name() + " didn't respond");
    }
    return parts.stream().mapToLong(part -> part.localStart() - part.start()).sum();
  }

  private long largestBytes(TopicDescription topic, Set<TopicPartition> partitions) {
    List<Integer> leaders =
        topic.partitions().stream().map(each -> each.leader().id()).distinct().toList();
    Map<TopicPartition, Long> bytes =
        Topics.sizes(await(admin.describeLogDirs(leaders).allDescriptions()));
    return partitions.stream().mapToLong(name -> bytes.getOrDefault(name, 0L)).max().orElse(0);
  }

  private static boolean hasLeaders(TopicDescription topic) {
    return topic.partitions().stream().allMatch(Topics::hasLeader);
  }

  private Map<TopicPartition, Range> ranges(TopicDescription topic) {
    return OffsetQueries.ranges(admin, Topics.partitions(List.of(topic)).keySet());
  }

  private static long count(Collection<Range> ranges) {
    return ranges.stream().mapToLong(range -> range.end() - range.start()).sum();
  }
}
