package milena.kafka.api.data;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.broker.throttle.TestThrottles;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** Tests the waits, limits, errors and ACLs of consumers' fetches. */
public class FetchHandlerTest extends FetchFixture {
  @Test
  public void respondsAtOnceWhenThereAreRecords() {
    first.append("a").append("b");
    FetchResponseData response = now(fetch(12, request(500, at(0, 0))));
    assertEquals(2 * ONE_BATCH, part(response, 0).records().sizeInBytes());
    assertEquals(2, part(response, 0).highWatermark());
    assertEquals(2, part(response, 0).lastStableOffset());
    assertEquals(0, part(response, 0).logStartOffset());
    assertNull(part(response, 0).abortedTransactions());
    assertEquals("t", response.responses().get(0).topic());
  }

  /** More bytes could hold more aborted transactions than a client reads in one list. */
  @Test
  public void aPartitionGivesAtMost61Megabytes() {
    String value = "a".repeat(21_000_000);
    first.append(value).append(value).append(value);
    FetchHandler unbounded =
        new FetchHandler(
            topics.partitions(),
            TestThrottles.off(),
            readAhead,
            Integer.MAX_VALUE,
            0,
            Optional.empty());
    FetchRequestData request = request(0, at(0, 0, Integer.MAX_VALUE));
    int bytes = part(now(fetch(unbounded, 12, request)), 0).records().sizeInBytes();
    assertTrue("" + bytes, bytes > 42_000_000 && bytes <= 61_000_000);
  }

  @Test
  public void aFetchWaitsForTheFirstRecord() {
    var response = fetch(12, request(500, at(0, 0), at(1, 0)));
    assertFalse(response.isDone());
    second.append("a");
    assertFalse(response.isDone());
    loop.runPendingTasks();
    assertEquals(ONE_BATCH, part(now(response), 1).records().sizeInBytes());
    assertEquals(0, part(now(response), 0).records().sizeInBytes());
  }

  @Test
  public void aFetchWaitsForAsManyBytesAsItWants() {
    var response = fetch(12, request(500, at(0, 0)).setMinBytes(2 * ONE_BATCH));
    first.append("a");
    loop.runPendingTasks();
    assertFalse(response.isDone());
    assertEquals(0, first.openSlices.get());
    first.append("b");
    loop.runPendingTasks();
    assertEquals(2 * ONE_BATCH, part(now(response), 0).records().sizeInBytes());
  }

  @Test
  public void aFetchWaitsNoLongerThanItSays() {
    var response = fetch(12, request(500, at(0, 0)));
    loop.advanceTimeBy(400, TimeUnit.MILLISECONDS);
    loop.runScheduledPendingTasks();
    assertFalse(response.isDone());
    loop.advanceTimeBy(101, TimeUnit.MILLISECONDS);
    loop.runScheduledPendingTasks();
    assertEquals(0, part(now(response), 0).records().sizeInBytes());
  }

  @Test
  public void respondsAtOnceWithoutAWaitTime() {
    assertEquals(0, part(now(fetch(12, request(0, at(0, 0)))), 0).records().sizeInBytes());
  }

  @Test
  public void aClosedConnectionLeavesNothingBehind() {
    var response = fetch(12, request(500, at(0, 0)));
    assertEquals(1, first.watchers.size());
    response.cancel(false);
    assertEquals(0, first.watchers.size());
    first.append("a");
    loop.runPendingTasks();
  }

  @Test
  public void consumersDoNotSeeUncommittedRecords() {
    first.append("a").write("b", 0).publish(1, 1);
    assertEquals(ONE_BATCH, part(now(fetch(12, request(0, at(0, 0)))), 0).records().sizeInBytes());
  }

  @Test
  public void readUncommittedShowsOpenTransactions() {
    first.append("a").append("b").abort(7, 0, 0).publish(2, 1);
    FetchRequestData committed = request(0, at(0, 0)).setIsolationLevel((byte) 1);
    PartitionData part = part(now(fetch(12, committed)), 0);
    assertEquals(ONE_BATCH, part.records().sizeInBytes());
    assertEquals(7, part.abortedTransactions().get(0).producerId());
    PartitionData all = part(now(fetch(12, request(0, at(0, 0)))), 0);
    assertEquals(2 * ONE_BATCH, all.records().sizeInBytes());
    assertNull(all.abortedTransactions());
  }

  @Test
  public void onlyTheAbortedTransactionsOfTheSentRecordsAreListed() {
    first.abort(7, 0, 2).abort(8, 1, 1).append("a").append("b").append("c");
    FetchRequestData committed =
        request(0, at(0, 0)).setIsolationLevel((byte) 1).setMaxBytes(ONE_BATCH);
    PartitionData part = part(now(fetch(12, committed)), 0);
    assertEquals(ONE_BATCH, part.records().sizeInBytes());
    assertEquals(1, part.abortedTransactions().size());
    assertEquals(7, part.abortedTransactions().get(0).producerId());
  }

  @Test
  public void aCommittedReaderWaitsForTheLastStableOffset() {
    first.append("a").publish(1, 0);
    var response = fetch(12, request(500, at(0, 0)).setIsolationLevel((byte) 1));
    first.append("b").publish(2, 0);
    loop.runPendingTasks();
    assertFalse(response.isDone());
    first.publish(2, 2);
    loop.runPendingTasks();
    assertEquals(2 * ONE_BATCH, part(now(response), 0).records().sizeInBytes());
    assertEquals(List.of(), part(now(response), 0).abortedTransactions());
  }

  @Test
  public void limitsAPartitionsBytesButSendsAtLeastOneBatch() {
    first.append("a").append("b").append("c");
    second.append("a");
    FetchRequestData request = request(500, at(0, 0, 1), at(1, 0, 1));
    FetchResponseData response = now(fetch(12, request));
    assertEquals(ONE_BATCH, part(response, 0).records().sizeInBytes());
    assertEquals(0, part(response, 1).records().sizeInBytes());
  }

  @Test
  public void limitsTheBytesOfAResponse() {
    for (int i = 0; i < 8; i++) {
      first.append("a");
      second.append("a");
    }
    FetchResponseData response = now(fetch(12, request(500, at(0, 0), at(1, 0))));
    assertEquals(8 * ONE_BATCH, part(response, 0).records().sizeInBytes());
    assertEquals(2 * ONE_BATCH, part(response, 1).records().sizeInBytes());
    FetchResponseData less =
        now(fetch(12, request(500, at(0, 0), at(1, 0)).setMaxBytes(3 * ONE_BATCH)));
    assertEquals(3 * ONE_BATCH, part(less, 0).records().sizeInBytes());
  }

  @Test
  public void offsetsOutsideOfTheLogAreOutOfRange() {
    first.append("a").append("b").startsAt(1);
    for (long offset : new long[] {0, 3, -1}) {
      PartitionData part = part(now(fetch(12, request(500, at(0, offset)))), 0);
      assertEquals(Errors.OFFSET_OUT_OF_RANGE.code(), part.errorCode());
      assertEquals(-1, part.highWatermark());
    }
    assertEquals(Errors.NONE.code(), part(now(fetch(12, request(0, at(0, 2)))), 0).errorCode());
  }

  @Test
  public void leaderEpochsAreCompared() {
    first.append("a").leads(true, 5);
    assertEquals(Errors.FENCED_LEADER_EPOCH.code(), errorAt(at(0, 0).setCurrentLeaderEpoch(4)));
    assertEquals(Errors.UNKNOWN_LEADER_EPOCH.code(), errorAt(at(0, 0).setCurrentLeaderEpoch(6)));
    assertEquals(Errors.NONE.code(), errorAt(at(0, 0).setCurrentLeaderEpoch(5)));
  }

  @Test
  public void lostLeadershipEndsAWaitingFetch() {
    var response = fetch(16, request(500, at(0, 0).setCurrentLeaderEpoch(0)));
    first.leads(false, 1);
    loop.runPendingTasks();
    assertEquals(Errors.FENCED_LEADER_EPOCH.code(), part(now(response), 0).errorCode());
    assertEquals(0, part(now(response), 0).currentLeader().leaderId());
    assertEquals("here", now(response).nodeEndpoints().find(0).host());
  }

  @Test
  public void aDeletedPartitionEndsAWaitingFetch() {
    var response = fetch(12, request(500, at(0, 0)));
    first.leave(topics.registry());
    loop.runPendingTasks();
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), part(now(response), 0).errorCode());
  }

  @Test
  public void aFailedDiskEndsAWaitingFetch() {
    var response = fetch(12, request(500, at(0, 0)));
    first.fail();
    loop.runPendingTasks();
    assertEquals(Errors.KAFKA_STORAGE_ERROR.code(), part(now(response), 0).errorCode());
  }

  @Test
  public void oldClientsGetAnErrorThatTheyKnowForAFailedDisk() {
    first.fail();
    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER.code(),
        part(now(fetch(5, request(0, at(0, 0)))), 0).errorCode());
    assertEquals(
        Errors.KAFKA_STORAGE_ERROR.code(),
        part(now(fetch(6, request(0, at(0, 0)))), 0).errorCode());
  }

  @Test
  public void reportsDivergenceToClientsThatNameTheirLastEpoch() {
    first.append("a").leads(true, 5).append("b");
    PartitionData part = part(now(fetch(12, request(500, at(0, 2).setLastFetchedEpoch(4)))), 0);
    assertEquals(0, part.divergingEpoch().epoch());
    assertEquals(1, part.divergingEpoch().endOffset());
    assertEquals(0, part.records().sizeInBytes());
    assertEquals(Errors.OFFSET_OUT_OF_RANGE.code(), errorAt(at(0, 2).setLastFetchedEpoch(9)));
    assertEquals(Errors.NONE.code(), errorAt(at(0, 2).setLastFetchedEpoch(5)));
  }

  @Test
  public void unknownTopicsDoNotEndTheWait() {
    FetchRequestData request = request(500, at(0, 0));
    request.topics().add(new FetchTopic().setTopic("unknown").setPartitions(List.of(at(0, 0))));
    var response = fetch(12, request);
    assertFalse(response.isDone());
    first.append("a");
    loop.runPendingTasks();
    assertEquals(
        Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
        now(response).responses().get(1).partitions().get(0).errorCode());
  }

  /** Only an error makes the follower report its offset again, which keeps it in the ISR. */
  @Test
  public void aFollowerThatKnowsATopicBeforeItsLeaderGetsTheErrorAtOnce() {
    FetchRequestData request = request(500, at(0, 0)).setReplicaState(replica());
    request.topics().get(0).setTopic("").setTopicId(topics.id("t"));
    request
        .topics()
        .add(new FetchTopic().setTopicId(Uuid.randomUuid()).setPartitions(List.of(at(1, 0))));
    assertEquals(Errors.UNKNOWN_TOPIC_ID.code(), part(now(fetch(15, request)), 1).errorCode());
  }

  @Test
  public void respondsAtOnceIfAllTopicsAreUnknown() {
    FetchRequestData request = request(500).setTopics(new ArrayList<>());
    request
        .topics()
        .add(new FetchTopic().setTopicId(Uuid.randomUuid()).setPartitions(List.of(at(0, 0))));
    FetchResponseData response = now(fetch(13, request));
    assertEquals(Errors.UNKNOWN_TOPIC_ID.code(), part(response, 0).errorCode());
  }

  @Test
  public void topicsMayBeNamedByTheirId() {
    first.append("a");
    FetchRequestData request = request(500, at(0, 0));
    request.topics().get(0).setTopic("").setTopicId(topics.id("t"));
    FetchResponseData response = now(fetch(13, request));
    assertEquals(topics.id("t"), response.responses().get(0).topicId());
    assertEquals(ONE_BATCH, part(response, 0).records().sizeInBytes());
  }

  @Test
  public void rejectsAFollowerWithoutItsBrokerEpoch() {
    FetchRequestData follower = request(500, at(0, 0)).setReplicaId(1);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), now(fetch(12, follower)).errorCode());
  }

  @Test
  public void forbiddenTopicsAreRejectedWhileOthersAreServed() {
    first.append("a");
    topics.topic("u", 1);
    topics.host("u", 0).append("a");
    FetchRequestData request = request(500, at(0, 0));
    request.topics().add(new FetchTopic().setTopic("u").setPartitions(List.of(at(0, 0))));
    FetchResponseData response = now(fetchAllowed(request, "u"::equals));
    assertForbidden(response);
    assertEquals(
        ONE_BATCH, response.responses().get(1).partitions().get(0).records().sizeInBytes());
  }

  @Test
  public void aSessionLosesAccessWithTheNextRequest() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    assertEquals(0, parts(now(fetchAllowed(inSession(session, 1, 0), name -> true))));
    topics.changeAccessRules();
    assertForbidden(now(fetchAllowed(inSession(session, 2, 500), name -> false)));
  }

  @Test
  public void aWaitingFetchLosesAccessToo() {
    AtomicBoolean mayRead = new AtomicBoolean(true);
    var response = fetchAllowed(request(500, at(0, 0)), name -> mayRead.get());
    assertFalse(response.isDone());
    mayRead.set(false);
    first.append("a");
    loop.runPendingTasks();
    assertForbidden(now(response));
  }
}
