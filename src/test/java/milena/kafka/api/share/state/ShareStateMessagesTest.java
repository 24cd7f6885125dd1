package milena.kafka.api.share.state;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.common.TopicIdPartition;
import milena.kafka.api.share.state.ShareStateMessages.Request;
import milena.share.state.DeliveryState;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest.ReadSummary;
import milena.share.state.ShareStateRequest.Write;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Rejected;
import milena.share.state.ShareStateResponse.Summary;
import milena.share.state.StateBatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData.PartitionResult;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Nodes of earlier releases read these messages with Kafka's classes, and so does this test. */
public class ShareStateMessagesTest extends JUnitSuite {
  private static final Uuid TOPIC = new Uuid(1, 2);
  private static final SharePartitionKey KEY =
      new SharePartitionKey("g", new TopicIdPartition(TOPIC, 3));

  @Test
  public void aWriteHasEachValueInItsField() {
    StateBatch batch = new StateBatch(7, 9, DeliveryState.ARCHIVED, (short) 2);
    PartitionData partition =
        new PartitionData()
            .setPartition(3)
            .setStateEpoch(4)
            .setLeaderEpoch(5)
            .setStartOffset(6)
            .setStateBatches(
                List.of(
                    new WriteShareGroupStateRequestData.StateBatch()
                        .setFirstOffset(7)
                        .setLastOffset(9)
                        .setDeliveryState((byte) 4)
                        .setDeliveryCount((short) 2)));
    WriteStateData topic = new WriteStateData().setTopicId(TOPIC).setPartitions(List.of(partition));
    assertEquals(
        new WriteShareGroupStateRequestData().setGroupId("g").setTopics(List.of(topic)),
        ShareStateMessages.request(List.of(new Request(KEY, new Write(4, 5, 6, List.of(batch))))));
  }

  @Test
  public void aSummaryHasEachValueInItsField() {
    assertEquals(
        new PartitionResult()
            .setPartition(3)
            .setStateEpoch(4)
            .setLeaderEpoch(5)
            .setStartOffset(6)
            .setDeliveryCompleteCount(7),
        resultOf(new Summary(4, 5, 6, 7)));
  }

  @Test
  public void aRejectionLeavesTheOtherFieldsAtTheirDefaults() {
    Errors error = Errors.NOT_COORDINATOR;
    assertEquals(
        new PartitionResult()
            .setPartition(3)
            .setErrorCode(error.code())
            .setErrorMessage(error.message()),
        resultOf(new Rejected(error)));
  }

  private static PartitionResult resultOf(ShareStateResponse reply) {
    Request request = new Request(KEY, new ReadSummary());
    ApiMessage response =
        ShareStateMessages.response(request.api(), List.of(request), List.of(reply));
    return ((ReadShareGroupStateSummaryResponseData) response).results().get(0).partitions().get(0);
  }
}
