package milena.kafka.api.data;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica;
import milena.broker.throttle.TestThrottles;
import milena.it.fixture.Await;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.Test;

/** Tests fetches by followers, and fetches of consumers from followers. */
public class ReplicaFetchTest extends FetchFixture {
  @Test
  public void aFollowerServesConsumersUpToItsHighWatermark() {
    first.append("a").write("b", 0).publish(1, 1).leads(false, 0);
    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER.code(),
        part(now(fetch(10, request(500, at(0, 0)))), 0).errorCode());
    PartitionData part = part(now(fetch(11, request(500, at(0, 0).setCurrentLeaderEpoch(0)))), 0);
    assertEquals(Errors.NONE.code(), part.errorCode());
    assertEquals(ONE_BATCH, part.records().sizeInBytes());
    assertEquals(1, part.highWatermark());
  }

  @Test
  public void aConsumerAheadOfAFollowerWaitsForIt() {
    first.append("a").write("b", 0).write("c", 0).publish(1, 1).leads(false, 0);
    var response = fetch(11, request(500, at(0, 2)));
    first.publish(2, 2);
    loop.runPendingTasks();
    assertFalse(response.isDone());
    first.publish(3, 3);
    loop.runPendingTasks();
    assertEquals(ONE_BATCH, part(now(response), 0).records().sizeInBytes());
  }

  @Test
  public void aFollowerSeesAllRecordsAndReportsItsProgress() {
    first.append("a").write("b", 0).publish(1, 1).awaited(true);
    PartitionData part = part(now(fetch(17, fromReplica(at(0, 1).setCurrentLeaderEpoch(0)))), 0);
    assertEquals(ONE_BATCH, part.records().sizeInBytes());
    first.inbox.expectMessage(new PartitionReplica.FollowerFetched(1, 9, 0, 1, -1));
  }

  /** A fetch from a closed connection may have overwritten it with an older one. */
  @Test
  public void anIdleFollowersPositionIsRepeatedWhileTheLeaderWaitsForIt() {
    first.append("a").write("b", 0).publish(1, 1);
    FetchRequestData request = fromReplica(at(0, 2).setCurrentLeaderEpoch(0)).setMaxWaitMs(0);
    request.setSessionId(now(fetch(17, request.setSessionEpoch(0))).sessionId());
    var report = new PartitionReplica.FollowerFetched(1, 9, 0, 2, -1);
    first.inbox.expectMessage(report);

    request.setTopics(List.of());
    Await.until(
        "the position is repeated",
        () -> {
          now(fetch(17, request.setSessionEpoch(request.sessionEpoch() + 1)));
          return first.inbox.hasMessages();
        });
    first.inbox.expectMessage(report);
  }

  /** An idle follower reports its position once. If that is lost, it never comes in sync. */
  @Test
  public void aFollowerIsToldOfAnErrorOrItsProgressCounts() {
    first.leads(false, 1).afterLook(() -> first.leads(true, 1));
    FetchRequestData request = fromReplica(at(0, 0).setCurrentLeaderEpoch(1)).setMaxWaitMs(0);
    boolean isServed = part(now(fetch(17, request)), 0).errorCode() == Errors.NONE.code();
    assertTrue(!isServed || first.inbox.hasMessages());
  }

  @Test
  public void delaysAFollowerIfNoClientAwaitsReplication() {
    first.write("a", 0).publish(0, 0);
    var response = fetch(17, fromReplica(at(0, 0)));
    assertFalse(response.isDone());
    first.write("b", 0).publish(0, 0);
    loop.runPendingTasks();
    assertFalse(response.isDone());
    loop.advanceTimeBy(5, TimeUnit.MILLISECONDS);
    loop.runScheduledPendingTasks();
    assertEquals(2 * ONE_BATCH, part(now(response), 0).records().sizeInBytes());
  }

  @Test
  public void endsTheDelayWhenAClientAwaitsReplication() {
    FetchRequestData begin = fromReplica(at(0, 0)).setSessionEpoch(0).setMaxWaitMs(0);
    int session = now(fetch(17, begin)).sessionId();
    var response = fetch(17, inSession(session, 1, 500).setReplicaState(replica()));
    first.write("a", 0).publish(0, 0);
    loop.runPendingTasks();
    assertFalse(response.isDone());
    first.awaited(true);
    loop.runPendingTasks();
    assertEquals(ONE_BATCH, part(now(response), 0).records().sizeInBytes());
    now(fetch(17, inSession(session, FetchMetadata.FINAL_EPOCH, 0)));
  }

  @Test
  public void doesNotDelayAFollowerThatCatchesUp() {
    first.write("a".repeat(256 << 10), 0).publish(0, 0);
    int got = part(now(fetch(17, fromReplica(at(0, 0)))), 0).records().sizeInBytes();
    assertTrue(got > 256 << 10);
  }

  @Test
  public void onlyConsumersAwaitCommits() {
    var consumer = fetch(12, request(500, at(0, 0)));
    assertTrue(first.watchers.stream().allMatch(PartitionHandle.Watcher::awaitsCommits));
    consumer.cancel(false);
    var replica = fetch(17, fromReplica(at(0, 0)));
    assertEquals(1, first.watchers.size());
    assertTrue(first.watchers.stream().noneMatch(PartitionHandle.Watcher::awaitsCommits));
    replica.cancel(false);
  }

  @Test
  public void reportsDivergenceToAFollower() {
    first.append("a").leads(true, 2).append("b").append("c");
    PartitionData part =
        part(
            now(fetch(17, fromReplica(at(0, 3).setLastFetchedEpoch(1).setCurrentLeaderEpoch(2)))),
            0);
    assertEquals(0, part.divergingEpoch().epoch());
    assertEquals(1, part.divergingEpoch().endOffset());
    assertEquals(0, part.records().sizeInBytes());
    assertFalse(first.inbox.hasMessages());
  }

  /** It takes no offsets from a response that makes it truncate. */
  @Test
  public void aFollowerOfAnIdlePartitionGetsTheOffsetsAgainAfterADivergence() {
    first.append("a").leads(true, 2).startsAt(1);
    FetchRequestData diverged = fromReplica(at(0, 3).setLastFetchedEpoch(0));
    int session = now(fetch(17, diverged.setSessionEpoch(0))).sessionId();

    FetchRequestData truncated = fromReplica(at(0, 1).setLastFetchedEpoch(0)).setMaxWaitMs(0);
    PartitionData part =
        part(now(fetch(17, truncated.setSessionId(session).setSessionEpoch(1))), 0);

    assertEquals(List.of(1L, 1L), List.of(part.logStartOffset(), part.highWatermark()));
  }

  @Test
  public void reportsTheRangeOfTheLogToAFollowerOutsideOfIt() {
    first.append("a").append("b").startsAt(1);
    PartitionData part = part(now(fetch(17, fromReplica(at(0, 0)))), 0);
    assertEquals(Errors.OFFSET_OUT_OF_RANGE.code(), part.errorCode());
    assertEquals(1, part.logStartOffset());
    assertEquals(2, part.highWatermark());
  }

  @Test
  public void sendsTheHighWatermarkAtOnceToAFollowerThatServesConsumers() {
    first.write("a", 0).publish(0, 0);
    for (boolean rackAware : List.of(false, true)) {
      FetchHandler requested =
          new FetchHandler(
              topics.partitions(),
              TestThrottles.off(),
              readAhead,
              10 * ONE_BATCH,
              SESSIONS,
              rackAware ? Optional.of(new RackAwareReplicaSelector()) : Optional.empty());
      FetchRequestData begin = fromReplica(at(0, 1)).setSessionEpoch(0).setMaxWaitMs(0);
      int session = now(fetch(requested, 17, begin)).sessionId();
      FetchRequestData wait = inSession(session, 1, 500).setReplicaState(replica());
      var response = fetch(requested, 17, wait);
      assertFalse(response.isDone());
      first.publish(1, 1);
      loop.runPendingTasks();
      assertEquals(rackAware, response.isDone());
      if (rackAware) {
        assertEquals(1, part(now(response), 0).highWatermark());
      }
      response.cancel(false);
      first.publish(0, 0);
      now(fetch(requested, 17, inSession(session, FetchMetadata.FINAL_EPOCH, 0)));
    }
  }
}
