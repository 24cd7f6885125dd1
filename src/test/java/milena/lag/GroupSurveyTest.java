package milena.lag;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import milena.client.BrokerClient;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Finding a group whose type isn't known, also on brokers that lack some types. */
public class GroupSurveyTest extends JUnitSuite {
  private static final ApiMessage DEAD =
      new DescribeGroupsResponseData()
          .setGroups(
              List.of(new DescribeGroupsResponseData.DescribedGroup().setGroupState("Dead")));

  private static ApiMessage consumer(Errors error) {
    var group = new ConsumerGroupDescribeResponseData.DescribedGroup();
    return new ConsumerGroupDescribeResponseData()
        .setGroups(List.of(group.setErrorCode(error.code()).setErrorMessage("In its own words.")));
  }

  /** Asks a broker that has only the APIs of these answers. */
  private static GroupDescription find(ApiMessage... responses) {
    BrokerClient broker =
        (id, request, version, timeout) -> {
          for (ApiMessage response : responses) {
            if (response.apiKey() == request.apiKey()) {
              return CompletableFuture.completedFuture(response);
            }
          }
          return CompletableFuture.failedFuture(Errors.UNSUPPORTED_VERSION.exception());
        };
    GroupSurvey survey = new GroupSurvey(broker, new ClusterOffsets(broker, Map.of()));
    return survey.find(1, "billing").toCompletableFuture().join().orElseThrow();
  }

  @Test
  public void anOldBrokerCallsAMissingGroupDead() {
    GroupDescription group = find(DEAD, consumer(Errors.UNSUPPORTED_VERSION));
    assertTrue(group.isUnknown() && group.error().isSuccess());
  }

  @Test
  public void aNewBrokerSaysWhyAGroupIsMissing() {
    GroupDescription group = find(DEAD, consumer(Errors.GROUP_ID_NOT_FOUND));
    assertTrue(group.isUnknown());
    assertEquals("In its own words.", group.error().message());
  }

  @Test
  public void aHiddenGroupIsNotTakenForDead() {
    GroupDescription group = find(DEAD, consumer(Errors.TOPIC_AUTHORIZATION_FAILED));
    assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, group.error().error());
  }

  @Test
  public void aCoordinatorThatFallsSilentHasNotResponded() {
    BrokerClient broker =
        (id, request, version, timeout) ->
            request.apiKey() == DEAD.apiKey()
                ? CompletableFuture.completedFuture(DEAD)
                : CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception());
    GroupSurvey survey = new GroupSurvey(broker, new ClusterOffsets(broker, Map.of()));
    assertTrue(survey.find(1, "billing").toCompletableFuture().join().isEmpty());
  }

  @Test
  public void findsAStreamsGroupThatIsNotReady() {
    var topology = new StreamsGroupDescribeResponseData.Topology().setSubtopologies(null);
    var described = new StreamsGroupDescribeResponseData.DescribedGroup().setTopology(topology);
    ApiMessage streams = new StreamsGroupDescribeResponseData().setGroups(List.of(described));
    GroupDescription group = find(DEAD, consumer(Errors.GROUP_ID_NOT_FOUND), streams);
    assertTrue(group.exists());
    assertEquals(GroupType.STREAMS, group.listing().type());
  }
}
