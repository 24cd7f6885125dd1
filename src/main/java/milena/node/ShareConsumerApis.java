package milena.node;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import milena.broker.share.delivery.ShareLeaders;
import milena.broker.share.state.ShareStates;
import milena.common.config.FirstOffset;
import milena.common.config.GroupDefaults;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.data.LocalPartitions;
import milena.kafka.api.group.GroupProtocols;
import milena.kafka.api.share.delivery.ShareApis;
import milena.metadata.ClusterImage;
import milena.share.delivery.ShareSettings;
import org.apache.kafka.common.config.ConfigResource;

/** The APIs of share consumers, at the leaders of partitions. */
final class ShareConsumerApis {
  private ShareConsumerApis() {}

  /**
   * @param states what of the groups is stored
   */
  static List<ApiHandler<?>> of(NodeParts parts, ShareStates states) {
    ShareLeaders leaders =
        new ShareLeaders(
            parts.system(),
            new ShareLeaders.Setup(
                states,
                group -> settings(parts, group),
                NodeExecutors.dispatcher(parts.system(), Apis.READ_AHEAD),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                System::currentTimeMillis));
    return new ShareApis(
            leaders,
            new LocalPartitions(parts.images(), parts.registry()),
            new GroupProtocols(parts.images(), parts.config().groups().protocols()),
            parts.config().groups().share().sessionsMax(),
            parts.config().network().fetchMaxBytes(),
            parts.metrics())
        .handlers();
  }

  private static ShareSettings settings(NodeParts parts, String group) {
    ClusterImage image = parts.images().current();
    Map<String, String> own = image.config(new ConfigResource(ConfigResource.Type.GROUP, group));
    GroupDefaults defaults = parts.settings().broker(image).groups().defaults();
    return new ShareSettings(
        defaults.inForce("share.record.lock.duration.ms", own),
        defaults.inForce("share.delivery.count.limit", own),
        defaults.inForce("share.partition.max.record.locks", own),
        "read_committed".equals(own.get("share.isolation.level")),
        !"false".equals(own.get("share.renew.acknowledge.enable")),
        FirstOffset.parse(own.getOrDefault("share.auto.offset.reset", "latest")));
  }
}
