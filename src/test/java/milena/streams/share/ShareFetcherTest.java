package milena.streams.share;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.streams.core.ChunkReader;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ShareFetcherTest extends JUnitSuite {
  private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 2), 0);
  private static final int LOCK_MS = 30_000;

  private final ShareFetcher fetcher =
      new ShareFetcher(new ShareOptions("group", 500, 300_000, 1 << 20, 500, 100, true), "member");

  @Before
  public void assign() {
    fetcher.assign(Set.of(PARTITION));
  }

  @Test
  public void fetchesOnlyOnDemandAndWaitsOnlyWithoutLocks() {
    assertNull(fetcher.next(false, 0));
    RecordLock lock = fetch(7).get(0);

    assertEquals(0, ((ShareFetchRequestData) fetcher.next(true, 0)).maxWaitMs());
    fetcher.fetched(LOCK_MS, 0);
    assertNull(fetcher.next(true, 99));

    fetcher.acknowledge(lock, ACCEPT);
    assertEquals("7-7:1", sent(fetcher.next(true, 99)));
    respond(Errors.NONE, 99);
    assertTrue(lock.result.getNow(false));
    assertEquals(500, ((ShareFetchRequestData) fetcher.next(true, 100)).maxWaitMs());
  }

  @Test
  public void joinsAdjacentAcknowledgementsAndKeepsTheFirstOfEachRecord() {
    List<RecordLock> locks = fetch(0, 1, 2, 3, 4);
    List.of(4, 1, 0).forEach(i -> fetcher.acknowledge(locks.get(i), ACCEPT));
    fetcher.acknowledge(locks.get(2), REJECT);
    fetcher.acknowledge(locks.get(2), ACCEPT);

    assertEquals("0-1:1 2-2:3 4-4:1", sent(fetcher.next(false, 0)));
  }

  @Test
  public void renewsALockUntilItsLimitAndThenForgetsIt() {
    RecordLock lock = fetch(7).get(0);
    lock.renewUntilMs = 15_000;

    assertNull(fetcher.next(false, 9_999));
    assertEquals("7-7:4", sent(fetcher.next(false, 10_000)));
    respond(Errors.NONE, 10_000);
    assertNull(fetcher.next(false, 30_000));
    assertFalse(lock.result.isDone());
    assertNull(fetcher.next(false, 40_000));
    assertFalse(lock.result.getNow(true));
    assertTrue(fetcher.isDrained());
  }

  @Test
  public void aResponseWithoutTheLocksDurationDoesNotShortenThem() {
    RecordLock lock = fetch(7).get(0);
    fetcher.next(true, 0);
    fetcher.fetched(0, 0);
    fetcher.next(false, 10_000);
    respond(Errors.NONE, 10_000);

    assertEquals("7-7:4", sent(fetcher.next(false, 20_000)));
    assertFalse(lock.result.isDone());
  }

  @Test
  public void locksEndWithTheirLeader() {
    List<RecordLock> locks = fetch(0, 1);
    fetcher.acknowledge(locks.get(0), ACCEPT);
    fetcher.next(false, 0);
    respond(Errors.NOT_LEADER_OR_FOLLOWER, 0);

    locks.forEach(lock -> assertFalse(lock.result.getNow(true)));
  }

  @Test
  public void aLostSessionLosesItsLocksAndTheNextFetchOpensAnother() {
    RecordLock lock = fetch(0).get(0);
    fetcher.reset(0);
    fetcher.acknowledge(lock, ACCEPT);

    assertFalse(lock.result.getNow(true));
    assertNull(fetcher.close());
    assertEquals(0, ((ShareFetchRequestData) fetcher.next(true, 100)).shareSessionEpoch());
  }

  @Test
  public void onlyOffsetsThatTheBatchesSkipAreGaps() {
    fetch();
    SimpleRecord record = new SimpleRecord(new byte[1]);
    ShareFetchResponseData.PartitionData data =
        new ShareFetchResponseData.PartitionData()
            .setRecords(MemoryRecords.withRecords(5L, Compression.NONE, record, record, record))
            .setAcquiredRecords(List.of(acquired(2, 5), acquired(7, 9)));

    List<AcquiredRecord> records =
        AcquiredRecord.read("topic", PARTITION, data, new ChunkReader(true), fetcher, 0);

    assertEquals(List.of(5L, 7L), records.stream().map(each -> each.bytes().offset()).toList());
    assertEquals("2-4:0", sent(fetcher.next(false, 0)));
  }

  private static ShareFetchResponseData.AcquiredRecords acquired(long first, long last) {
    return new ShareFetchResponseData.AcquiredRecords().setFirstOffset(first).setLastOffset(last);
  }

  private List<RecordLock> fetch(long... offsets) {
    fetcher.next(true, 0);
    fetcher.fetched(LOCK_MS, 0);
    return LongStream.of(offsets).mapToObj(each -> fetcher.acquired(PARTITION, each, 0)).toList();
  }

  private void respond(Errors error, long nowMs) {
    ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData();
    Keyed.add(
        response.responses(),
        new ShareAcknowledgeTopicResponse()
            .setTopicId(PARTITION.topicId())
            .setPartitions(
                List.of(
                    new ShareAcknowledgeResponseData.PartitionData().setErrorCode(error.code()))));
    fetcher.acknowledged(response, nowMs);
  }

  /** The request's ranges, as first-last:type. */
  private static String sent(ApiMessage request) {
    return String.join(
        " ",
        ((ShareAcknowledgeRequestData) request)
            .topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.acknowledgementBatches().stream())
                .map(
                    b -> b.firstOffset() + "-" + b.lastOffset() + ":" + b.acknowledgeTypes().get(0))
                .toList());
  }
}
