package milena.common.config;

import java.util.List;
import java.util.Locale;

/**
 * Holds the group coordinator's settings.
 *
 * @param protocols those that the broker serves, by name
 * @param streamsMaxSize the maximum number of members of a streams group
 * @param defaults of the settings that each group can have for itself
 */
public record GroupsConfig(
    List<String> protocols,
    ClassicConfig classic,
    ConsumerConfig consumer,
    ShareConfig share,
    int streamsMaxSize,
    OffsetsConfig offsets,
    GroupDefaults defaults) {
  static GroupsConfig of(ConfigLayers layers) {
    return new GroupsConfig(
        layers.list("group.coordinator.rebalance.protocols"),
        ClassicConfig.of(layers),
        ConsumerConfig.of(layers),
        ShareConfig.of(layers),
        layers.integer("group.streams.max.size"),
        OffsetsConfig.of(layers),
        GroupDefaults.of(layers));
  }

  /**
   * Groups with the classic protocol.
   *
   * @param newMemberJoinTimeoutMs how long a new member's first join may wait; no setting says it
   */
  public record ClassicConfig(
      int initialRebalanceDelayMs,
      int minSessionTimeoutMs,
      int maxSessionTimeoutMs,
      int maxSize,
      int newMemberJoinTimeoutMs) {
    private static final int NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000;

    static ClassicConfig of(ConfigLayers layers) {
      return new ClassicConfig(
          layers.integer("group.initial.rebalance.delay.ms"),
          layers.integer("group.min.session.timeout.ms"),
          layers.integer("group.max.session.timeout.ms"),
          layers.integer("group.max.size"),
          NEW_MEMBER_JOIN_TIMEOUT_MS);
    }
  }

  /**
   * Groups with the consumer protocol.
   *
   * @param maxClassicSize for groups that become classic ones
   */
  public record ConsumerConfig(
      int maxSize, int maxClassicSize, MigrationPolicy migration, int patternRefreshMs) {
    static ConsumerConfig of(ConfigLayers layers) {
      return new ConsumerConfig(
          layers.integer("group.consumer.max.size"),
          layers.integer("group.max.size"),
          MigrationPolicy.valueOf(
              layers.text("group.consumer.migration.policy").toUpperCase(Locale.ROOT)),
          layers.integer("group.consumer.regex.refresh.interval.ms"));
    }
  }

  /** The directions in which a live group may migrate between the two protocols. */
  public enum MigrationPolicy {
    DISABLED,
    UPGRADE,
    DOWNGRADE,
    BIDIRECTIONAL;

    public boolean allowsUpgrade() {
      return this == UPGRADE || this == BIDIRECTIONAL;
    }

    public boolean allowsDowngrade() {
      return this == DOWNGRADE || this == BIDIRECTIONAL;
    }
  }

  /**
   * Share groups.
   *
   * @param initializeRetryMs after which a state is created again that may be missing
   * @param sessionsMax how many consumers a broker serves
   * @param createsDeadLetterTopics whether a group's dead-letter topic is created if it is missing
   * @param deadLetterPrefix with which the names of such topics must begin
   * @param blocksOnDeadLetters whether a record that can't be written there is retried indefinitely
   */
  public record ShareConfig(
      int maxSize,
      int initializeRetryMs,
      int sessionsMax,
      boolean createsDeadLetterTopics,
      String deadLetterPrefix,
      boolean blocksOnDeadLetters) {
    static ShareConfig of(ConfigLayers layers) {
      return new ShareConfig(
          layers.integer("group.share.max.size"),
          layers.integer("group.share.initialize.retry.interval.ms"),
          layers.integer("group.share.max.share.sessions"),
          layers.flag("errors.deadletterqueue.auto.create.topics.enable"),
          layers.text("errors.deadletterqueue.topic.name.prefix"),
          layers.flag("milena.deadletterqueue.block"));
    }
  }

  /** Limits of committed offsets. */
  public record OffsetsConfig(
      int metadataMaxLength, long retentionMs, long retentionCheckIntervalMs) {
    static OffsetsConfig of(ConfigLayers layers) {
      return new OffsetsConfig(
          layers.integer("offset.metadata.max.bytes"),
          layers.integer("offsets.retention.minutes") * 60_000L,
          layers.wide("offsets.retention.check.interval.ms"));
    }
  }
}
