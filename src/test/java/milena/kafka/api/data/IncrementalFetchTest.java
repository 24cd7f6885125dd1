package milena.kafka.api.data;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;

import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** Tests fetches in a fetch session. */
public class IncrementalFetchTest extends FetchFixture {
  @Test
  public void aSessionListsOnlyChanges() {
    first.append("a");
    second.append("x");
    FetchResponseData full = now(fetch(12, request(0, at(0, 0), at(1, 0)).setSessionEpoch(0)));
    assertNotEquals(0, full.sessionId());
    assertEquals(2, parts(full));

    FetchRequestData move = inSession(full.sessionId(), 1, 0, at(0, 1), at(1, 1));
    assertEquals(0, parts(now(fetch(12, move))));

    second.append("y");
    FetchResponseData news = now(fetch(12, inSession(full.sessionId(), 2, 0)));
    assertEquals(full.sessionId(), news.sessionId());
    assertEquals(1, parts(news));
    assertEquals(ONE_BATCH, part(news, 1).records().sizeInBytes());
  }

  @Test
  public void aSessionReportsAMovedLogStart() {
    first.append("a");
    int session = now(fetch(12, request(0, at(0, 1)).setSessionEpoch(0))).sessionId();
    assertEquals(0, parts(now(fetch(12, inSession(session, 1, 0)))));
    first.startsAt(1);
    assertEquals(1, part(now(fetch(12, inSession(session, 2, 0))), 0).logStartOffset());
    assertEquals(0, parts(now(fetch(12, inSession(session, 3, 0)))));
  }

  @Test
  public void aSessionRepeatsAnErrorUntilItIsOver() {
    first.append("a").leads(false, 0);
    int session = now(fetch(10, request(0, at(0, 1)).setSessionEpoch(0))).sessionId();
    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER.code(),
        part(now(fetch(10, inSession(session, 1, 500))), 0).errorCode());
    first.leads(true, 0);
    assertEquals(Errors.NONE.code(), part(now(fetch(10, inSession(session, 2, 0))), 0).errorCode());
  }

  @Test
  public void aFetchInASessionWaitsAsWell() {
    int session = now(fetch(12, request(0, at(0, 0), at(1, 0)).setSessionEpoch(0))).sessionId();
    var response = fetch(12, inSession(session, 1, 500));
    assertFalse(response.isDone());
    first.append("a");
    loop.runPendingTasks();
    assertEquals(1, parts(now(response)));
  }

  @Test
  public void aFetchInASessionWaitsForAsManyBytesAsItWants() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    var response = fetch(12, inSession(session, 1, 500).setMinBytes(2 * ONE_BATCH));
    first.append("a");
    loop.runPendingTasks();
    assertFalse(response.isDone());
    first.append("b");
    loop.runPendingTasks();
    assertEquals(2 * ONE_BATCH, part(now(response), 0).records().sizeInBytes());
  }

  @Test
  public void aSessionDoesNotReadIdlePartitions() {
    first.append("a");
    int session = now(fetch(12, request(0, at(0, 1), at(1, 0)).setSessionEpoch(0))).sessionId();
    now(fetch(12, inSession(session, 1, 0)));
    int looked = second.looks.get();
    for (int epoch = 2; epoch < 12; epoch++) {
      first.append("b");
      assertEquals(1, parts(now(fetch(12, inSession(session, epoch, 500, at(0, epoch - 1))))));
    }
    assertEquals(looked, second.looks.get());
    second.append("x");
    assertEquals(1, parts(now(fetch(12, inSession(session, 12, 500, at(0, 11))))));
    assertNotEquals(looked, second.looks.get());
  }

  @Test
  public void aRecordEndsAWaitInASessionButANewLogStartDoesNot() {
    first.write("a", 0).publish(0, 0);
    int session = now(fetch(12, request(0, at(0, 0), at(1, 0)).setSessionEpoch(0))).sessionId();
    now(fetch(12, inSession(session, 1, 0)));
    var response = fetch(12, inSession(session, 2, 500));
    first.startsAt(0);
    loop.runPendingTasks();
    assertFalse(response.isDone());
    first.publish(1, 1);
    loop.runPendingTasks();
    assertEquals(ONE_BATCH, part(now(response), 0).records().sizeInBytes());
  }

  @Test
  public void anUnusedSessionIsNotifiedOncePerPartition() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    now(fetch(12, inSession(session, 1, 0)));
    assertEquals(1, first.watchers.size());
    first.append("a");
    assertEquals(0, first.watchers.size());
    assertEquals(1, parts(now(fetch(12, inSession(session, 2, 0)))));
  }

  @Test
  public void aNewIsolationLevelMakesASessionReadAgain() {
    first.write("a", 0).publish(1, 0);
    FetchRequestData committed =
        request(0, at(0, 0)).setIsolationLevel((byte) 1).setSessionEpoch(0);
    int session = now(fetch(12, committed)).sessionId();
    FetchRequestData again = inSession(session, 1, 0).setIsolationLevel((byte) 1);
    assertEquals(0, parts(now(fetch(12, again))));
    assertEquals(1, parts(now(fetch(12, inSession(session, 2, 0)))));
  }

  @Test
  public void lostLeadershipAndDeletionEndAWaitInASession() {
    int session = now(fetch(10, request(0, at(0, 0), at(1, 0)).setSessionEpoch(0))).sessionId();
    now(fetch(10, inSession(session, 1, 0)));
    var response = fetch(10, inSession(session, 2, 500));
    first.leads(false, 1);
    loop.runPendingTasks();
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), part(now(response), 0).errorCode());
    first.leads(true, 2);
    now(fetch(10, inSession(session, 3, 0)));
    response = fetch(10, inSession(session, 4, 500));
    second.leave(topics.registry());
    loop.runPendingTasks();
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), part(now(response), 1).errorCode());
  }

  @Test
  public void addsAndForgetsPartitionsOfASession() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    first.append("a");
    second.append("x");
    FetchRequestData swap = inSession(session, 1, 0, at(1, 0));
    swap.forgottenTopicsData().add(new ForgottenTopic().setTopic("t").setPartitions(List.of(0)));
    FetchResponseData news = now(fetch(12, swap));
    assertEquals(1, parts(news));
    assertEquals(ONE_BATCH, part(news, 1).records().sizeInBytes());
  }

  @Test
  public void readsServedPartitionsLast() {
    for (int i = 0; i < 20; i++) {
      first.append("a");
      second.append("x");
    }
    int session =
        now(fetch(12, request(0, at(0, 0), at(1, 0)).setMaxBytes(0).setSessionEpoch(0)))
            .sessionId();
    FetchRequestData all = inSession(session, 1, 0).setMaxBytes(ONE_BATCH);
    assertEquals(ONE_BATCH, part(now(fetch(12, all)), 0).records().sizeInBytes());
    FetchRequestData next = inSession(session, 2, 0, at(0, 1)).setMaxBytes(ONE_BATCH);
    assertEquals(ONE_BATCH, part(now(fetch(12, next)), 1).records().sizeInBytes());
  }

  @Test
  public void rejectsAWrongSessionEpoch() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    assertEquals(
        Errors.INVALID_FETCH_SESSION_EPOCH.code(),
        now(fetch(12, inSession(session, 2, 0))).errorCode());
    assertEquals(
        Errors.FETCH_SESSION_ID_NOT_FOUND.code(),
        now(fetch(12, inSession(session == 1 ? 2 : 1, 1, 0))).errorCode());
    assertEquals(
        Errors.FETCH_SESSION_TOPIC_ID_ERROR.code(),
        now(fetch(13, inSession(session, 1, 0))).errorCode());
  }

  @Test
  public void rejectsAWaitingRequestOnceTheNextHasCome() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    var late = fetch(12, inSession(session, 1, 500));
    now(fetch(12, inSession(session, 2, 0)));
    first.append("a");
    loop.runPendingTasks();
    assertEquals(Errors.INVALID_FETCH_SESSION_EPOCH.code(), now(late).errorCode());
  }

  @Test
  public void rejectsAWaitingRequestWhenItsSessionEnds() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    var waiting = fetch(12, inSession(session, 1, 900_000));
    now(fetch(12, inSession(session, -1, 0)));
    loop.runPendingTasks();
    assertEquals(Errors.FETCH_SESSION_ID_NOT_FOUND.code(), now(waiting).errorCode());
  }

  @Test
  public void aClientMayEndItsSession() {
    int session = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId();
    FetchRequestData end = inSession(session, -1, 0, at(0, 0));
    assertEquals(0, now(fetch(12, end)).sessionId());
    assertEquals(
        Errors.FETCH_SESSION_ID_NOT_FOUND.code(),
        now(fetch(12, inSession(session, 1, 0))).errorCode());
  }

  @Test
  public void respondsWithoutASessionWhenAllSlotsAreTaken() {
    for (int i = 0; i < SESSIONS; i++) {
      assertNotEquals(0, now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0))).sessionId());
    }
    FetchResponseData one = now(fetch(12, request(0, at(0, 0)).setSessionEpoch(0)));
    assertEquals(0, one.sessionId());
    assertEquals(1, parts(one));
  }
}
