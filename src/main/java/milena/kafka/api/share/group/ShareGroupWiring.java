package milena.kafka.api.share.group;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import milena.broker.group.GroupCoordinators;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.changes.GroupChanges;
import milena.kafka.api.group.GroupProtocols;
import milena.kafka.api.permission.ShareGroupPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ImageSource;
import org.apache.kafka.common.TopicPartition;

/** Wires the APIs for the membership and the offsets of share groups. */
public final class ShareGroupWiring {
  private ShareGroupWiring() {}

  /**
   * @param ends requests the end offsets of partitions from their leaders
   * @param lostDeadLetters how many dead-letter records of a group this node has given up
   */
  public static List<Api<?>> apis(
      ApiParts parts,
      GroupCoordinators groups,
      GroupProtocols protocols,
      GroupStates states,
      Function<Collection<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>> ends,
      ToLongFunction<String> lostDeadLetters) {
    ImageSource images = parts.images();
    return List.of(
        Api.of(
            ApiSpec.SHARE_GROUP_HEARTBEAT,
            new ShareGroupHeartbeatHandler(groups, protocols, states),
            ShareGroupPermissions::heartbeat),
        Api.of(
            ApiSpec.SHARE_GROUP_DESCRIBE,
            new ShareGroupDescribeHandler(groups, protocols, images),
            ShareGroupPermissions::describe),
        Api.of(
            ApiSpec.DESCRIBE_SHARE_GROUP_OFFSETS,
            new LostDeadLetters(
                new DescribeShareGroupOffsetsHandler(groups, protocols, states, images, ends),
                lostDeadLetters),
            ShareGroupPermissions::describeOffsets),
        Api.of(
                ApiSpec.ALTER_SHARE_GROUP_OFFSETS,
                new AlterShareGroupOffsetsHandler(groups, protocols, states, images),
                ShareGroupPermissions::alterOffsets)
            .logged(GroupChanges::shareOffsetsSet),
        Api.of(
                ApiSpec.DELETE_SHARE_GROUP_OFFSETS,
                new DeleteShareGroupOffsetsHandler(groups, protocols, states, images),
                ShareGroupPermissions::deleteOffsets)
            .logged(GroupChanges::shareOffsetsDeleted));
  }
}
