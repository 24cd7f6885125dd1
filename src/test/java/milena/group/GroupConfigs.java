package milena.group;

import java.util.HashMap;
import java.util.Map;
import milena.common.config.BrokerConfig;
import milena.common.config.GroupsConfig;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.common.config.GroupsConfig.ConsumerConfig;
import milena.common.config.GroupsConfig.OffsetsConfig;

/** Settings of groups for tests: a broker's defaults, with parts replaced. */
public final class GroupConfigs {
  public static final GroupsConfig DEFAULTS = with(Map.of());

  private GroupConfigs() {}

  /** Those of a broker with these settings. */
  static GroupsConfig with(Map<String, String> settings) {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.voters", "1@localhost:9093"));
    all.putAll(settings);
    return BrokerConfig.parse(all).config().groups();
  }

  public static GroupsConfig of(ClassicConfig classic, OffsetsConfig offsets) {
    return of(classic, DEFAULTS.consumer(), offsets);
  }

  static GroupsConfig of(ClassicConfig classic, ConsumerConfig consumer, OffsetsConfig offsets) {
    return new GroupsConfig(
        DEFAULTS.protocols(),
        classic,
        consumer,
        DEFAULTS.share(),
        DEFAULTS.streamsMaxSize(),
        offsets,
        DEFAULTS.defaults());
  }
}
