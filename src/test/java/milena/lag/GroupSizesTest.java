package milena.lag;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ImageBox;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class GroupSizesTest extends JUnitSuite {
  @Test
  public void aRequestThatFailsLeavesOutOnlyItsGroups() {
    LagSurvey survey = new LagSurvey(1, GroupSizesTest::send, new ImageBox(), () -> 0);
    assertEquals(Map.of("idle", 0, "busy", 3), survey.countMembers().toCompletableFuture().join());
  }

  private static ListedGroup group(String id, String type, String state) {
    return new ListedGroup().setGroupId(id).setGroupType(type).setGroupState(state);
  }

  private static CompletionStage<ApiMessage> send(
      int broker, ApiMessage request, short version, Duration timeout) {
    if (request instanceof ListGroupsRequestData) {
      List<ListedGroup> groups =
          List.of(
              group("unanswered", "classic", "Stable"),
              group("idle", "classic", "Empty"),
              group("busy", "consumer", "Stable"));
      return CompletableFuture.completedFuture(new ListGroupsResponseData().setGroups(groups));
    } else if (request instanceof ConsumerGroupDescribeRequestData requested) {
      DescribedGroup group =
          new DescribedGroup()
              .setGroupId(requested.groupIds().get(0))
              .setMembers(Collections.nCopies(3, new Member()));
      return CompletableFuture.completedFuture(
          new ConsumerGroupDescribeResponseData().setGroups(List.of(group)));
    }
    return CompletableFuture.failedFuture(new IOException("down"));
  }
}
