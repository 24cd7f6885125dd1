package milena.kafka.lag;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.RequestSender;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Counts the members of a coordinator's groups. Each kind of groups has its own request. */
record GroupSizes(int coordinator, RequestSender brokers) {
  private static final List<String> TYPES = List.of("classic", "consumer", "share", "streams");

  /** The members by group. A group whose request fails is left out. */
  CompletionStage<Map<String, Integer>> of(List<ListedGroup> groups) {
    Map<String, Integer> sizes = new HashMap<>();
    List<ListedGroup> inUse = groups.stream().filter(each -> !isEmpty(each)).toList();
    groups.stream().filter(GroupSizes::isEmpty).forEach(each -> sizes.put(each.groupId(), 0));
    CompletionStage<Void> asked = CompletableFuture.completedFuture(null);
    for (String type : TYPES) {
      List<String> ids =
          inUse.stream()
              .filter(each -> each.groupType().equals(type))
              .map(ListedGroup::groupId)
              .toList();
      if (!ids.isEmpty()) {
        ApiMessage request = request(type, ids);
        asked =
            asked
                .thenCompose(
                    any -> brokers.send(coordinator, request, request.highestSupportedVersion()))
                .thenAccept(response -> count(response, sizes))
                .exceptionally(failure -> null);
      }
    }
    return asked.thenApply(all -> sizes);
  }

  private static boolean isEmpty(ListedGroup group) {
    return group.groupState().equals("Empty");
  }

  private static ApiMessage request(String type, List<String> ids) {
    return switch (type) {
      case "consumer" -> new ConsumerGroupDescribeRequestData().setGroupIds(ids);
      case "share" -> new ShareGroupDescribeRequestData().setGroupIds(ids);
      case "streams" -> new StreamsGroupDescribeRequestData().setGroupIds(ids);
      default -> new DescribeGroupsRequestData().setGroups(ids);
    };
  }

  private static void count(ApiMessage response, Map<String, Integer> sizes) {
    if (response instanceof DescribeGroupsResponseData classic) {
      classic.groups().forEach(g -> put(sizes, g.groupId(), g.errorCode(), g.members()));
    } else if (response instanceof ConsumerGroupDescribeResponseData consumer) {
      consumer.groups().forEach(g -> put(sizes, g.groupId(), g.errorCode(), g.members()));
    } else if (response instanceof ShareGroupDescribeResponseData share) {
      share.groups().forEach(g -> put(sizes, g.groupId(), g.errorCode(), g.members()));
    } else if (response instanceof StreamsGroupDescribeResponseData streams) {
      streams.groups().forEach(g -> put(sizes, g.groupId(), g.errorCode(), g.members()));
    }
  }

  private static void put(Map<String, Integer> sizes, String group, short error, List<?> members) {
    if (error == 0) {
      sizes.put(group, members.size());
    }
  }
}
