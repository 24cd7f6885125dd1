package milena.group;

import milena.group.classic.ClassicConfig;
import milena.group.classic.ClassicGroup;
import milena.group.consumer.ConsumerConfig;
import milena.group.consumer.ConsumerGroup;
import milena.group.message.GroupMembers;
import milena.group.message.GroupType;
import milena.group.offsets.OffsetsConfig;
import milena.group.sharemembers.ShareConfig;
import milena.group.sharemembers.ShareGroup;
import milena.group.streams.StreamsConfig;
import milena.group.streams.StreamsGroup;

/** The settings of groups. */
public record GroupConfig(
    ClassicConfig classic,
    ConsumerConfig consumer,
    ShareConfig share,
    StreamsConfig streams,
    OffsetsConfig offsets) {
  public static final GroupConfig DEFAULTS =
      new GroupConfig(
          ClassicConfig.DEFAULTS,
          ConsumerConfig.DEFAULTS,
          ShareConfig.DEFAULTS,
          StreamsConfig.DEFAULTS,
          OffsetsConfig.DEFAULTS);

  /** The members of a new group of this kind. */
  <A> GroupMembers<A> newMembers(GroupType type) {
    return switch (type) {
      case CLASSIC -> new ClassicGroup<>(classic);
      case CONSUMER -> new ConsumerGroup<>(consumer);
      case STREAMS -> new StreamsGroup<>(streams);
      case SHARE -> new ShareGroup<>(share);
    };
  }
}
