package milena.common;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class TaggedFieldTest extends JUnitSuite {
  @Test
  public void theNumbersNeverChange() {
    assertEquals(
        List.of(
            "Fetch SKIP_UPLOADED 10000",
            "Fetch TIERED_END 10000",
            "Fetch TIERED_HISTORY 10001",
            "Fetch TIERED_GAP 10002",
            "Fetch DELIVERY_DELAY 10003",
            "Fetch COMPACTED_HISTORY 10004",
            "ListOffsets CONSUMER_STATS 10000",
            "ListOffsets REMOTE_GAPS 10000",
            "ListOffsets WAITING_RECORDS 10001",
            "Metadata RESTORE_TIME 10000",
            "Metadata ENCRYPTED_TOPIC 10001",
            "DeleteRecords SKIP_GAP 10000",
            "OffsetCommit COPIED_OFFSETS 10000",
            "OffsetFetch MARK_COPIES 10000",
            "DescribeGroups AWAITED_MEMBER 10000",
            "DescribeGroups REBALANCES 10001",
            "DescribeLogDirs PROBLEMS 10000",
            "DescribeLogDirs DISK_ENCRYPTION 10001",
            "DescribeLogDirs KEY_STATUS 10010",
            "DescribeLogDirs DELETED_TOPICS 10011",
            "DeleteTopics PURGE 10000",
            "DescribeLogDirs MIRROR_QUERY 10020",
            "AlterPartitionReassignments MIRROR_CHANGE 10000",
            "DescribeLogDirs BALANCER_QUERY 10030",
            "AlterPartitionReassignments BALANCER_CHANGE 10001",
            "AlterPartitionReassignments DEMOTE 10002",
            "DescribeProducers VALIDATION_FAILURES 10000",
            "DescribeProducers RECENT_PRODUCERS 10001",
            "DescribeQuorum TEST_COMMIT 10000",
            "DescribeShareGroupOffsets LOST_DEAD_LETTERS 10000",
            "UpdateFeatures ACCEPT_ROLLBACK 10000"),
        Arrays.stream(TaggedField.values()).map(TaggedFieldTest::row).toList());
  }

  private static String row(TaggedField field) {
    int tag = field.put(new PartitionData()).unknownTaggedFields().get(0).tag();
    return field.api().name + " " + field + " " + tag;
  }

  @Test
  public void longsAreBigEndianAndWhole() {
    TaggedField field = TaggedField.TIERED_END;
    PartitionData data = field.putLongs(new PartitionData(), 258);
    assertArrayEquals(new byte[] {0, 0, 0, 0, 0, 0, 1, 2}, field.get(data));
    assertArrayEquals(new long[] {258}, field.getLongs(data));
    assertEquals(0, TaggedField.TIERED_GAP.getLongs(data).length);
    assertEquals(0, field.getLongs(field.put(new PartitionData(), new byte[9])).length);
  }
}
