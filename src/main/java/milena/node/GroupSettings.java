package milena.node;

import milena.common.config.BrokerConfig;
import milena.common.config.GroupsConfig;
import milena.group.GroupConfig;
import milena.group.classic.ClassicConfig;
import milena.group.consumer.ConsumerConfig;
import milena.group.consumer.ConsumerConfig.MigrationPolicy;
import milena.group.offsets.OffsetsConfig;
import milena.group.sharemembers.ShareConfig;
import milena.group.streams.StreamsConfig;

/** Turns a broker's settings into those of its groups. */
final class GroupSettings {
  private GroupSettings() {}

  static GroupConfig of(BrokerConfig config) {
    GroupsConfig groups = config.groups();
    BrokerConfig.Offsets offsets = config.offsets();
    return new GroupConfig(
        new ClassicConfig(
            groups.initialRebalanceDelayMs(),
            groups.minSessionMs(),
            groups.maxSessionMs(),
            groups.maxSize(),
            ClassicConfig.DEFAULTS.newMemberJoinTimeoutMs()),
        new ConsumerConfig(
            groups.consumer().assignors(),
            groups.consumer().maxSize(),
            groups.maxSize(),
            MigrationPolicy.valueOf(groups.consumer().migrationPolicy()),
            groups.consumer().patternRefreshMs()),
        new ShareConfig(groups.share().maxSize(), groups.share().initializeRetryMs()),
        new StreamsConfig(groups.streamsMaxSize()),
        new OffsetsConfig(
            offsets.maxMetadataBytes(), offsets.retentionMs(), offsets.retentionCheckMs()));
  }
}
