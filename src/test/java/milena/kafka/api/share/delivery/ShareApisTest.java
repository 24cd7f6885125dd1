package milena.kafka.api.share.delivery;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.broker.share.delivery.ShareGauges;
import milena.broker.share.delivery.ShareHandle;
import milena.common.FirstOffset;
import milena.common.config.ThrottleConfig.Windows;
import milena.kafka.api.RequestContexts;
import milena.quota.ClientQuotas;
import milena.quota.Quotas;
import milena.quota.RequestQuota;
import milena.share.delivery.Acknowledgement;
import milena.share.delivery.Acknowledgement.Type;
import milena.share.state.SharePartitionKey;
import milena.testing.LogLines;
import milena.testing.ShownMetrics;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.Test;

/** Tests delivery, acknowledgement and sessions in ShareFetch and ShareAcknowledge. */
public class ShareApisTest extends ShareFixture {
  @Test
  public void aStorageErrorIsCompletedAfterTheWaitSinceClientsRetryAtOnce() throws Exception {
    append(1);
    Consumer a = new Consumer("a");
    a.fetch();
    append(1);
    partition.close();
    int reads = partition.reads.get();
    long before = System.nanoTime();

    assertEquals(Errors.KAFKA_STORAGE_ERROR.code(), data(a.ask(300)).errorCode());
    assertTrue(System.nanoTime() - before >= TimeUnit.MILLISECONDS.toNanos(300));
    assertEquals(reads + 1, partition.reads.get());
  }

  @Test
  public void aConsumerGetsAndAcceptsRecords() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    PartitionData first = data(a.ask(WAIT_MS));
    assertEquals(partition.view().log().sizeInBytes(), first.records().sizeInBytes());
    append(5);
    assertEquals(List.of("10-14 x 1"), a.fetch(accept(0, 9)));
    assertEquals(Errors.NONE, a.acknowledge(10, 14, Type.ACCEPT));
  }

  @Test
  public void aWaitingFetchGetsNewRecords() throws Exception {
    Consumer a = new Consumer("a");
    CompletableFuture<ShareFetchResult> waiting = a.ask(WAIT_MS);
    append(1);
    assertEquals(List.of("0-0 x 1"), acquired(waiting));
  }

  @Test
  public void aWaitingFetchWakesWhenAcknowledgementsMakeRoom() throws Exception {
    settings = settings(30_000, 10);
    append(10);
    append(10);
    Consumer a = new Consumer("a");
    assertEquals(List.of("0-9 x 1"), a.fetch());
    CompletableFuture<ShareFetchResult> waiting = new Consumer("b").ask(WAIT_MS);
    assertEquals(List.of(), acquired(new Consumer("c").ask(1)));
    assertFalse(waiting.isDone());
    assertEquals(Errors.NONE, a.acknowledge(0, 9, Type.ACCEPT));
    assertEquals(List.of("10-19 x 1"), acquired(waiting));
  }

  @Test
  public void aWaitingFetchWakesWhenALockEnds() throws Exception {
    settings = settings(200, 2000);
    append(1);
    new Consumer("a").fetch();
    assertEquals(List.of("0-0 x 2"), new Consumer("b").fetch());
  }

  @Test
  public void aWaitingFetchWakesWhenTheStateHasBeenRead() throws Exception {
    states.open = new CompletableFuture<>();
    append(1);
    CompletableFuture<ShareFetchResult> waiting = new Consumer("a").ask(WAIT_MS);
    states.open.complete(null);
    assertEquals(List.of("0-0 x 1"), acquired(waiting));
  }

  @Test
  public void whatADisconnectedConsumerHadComesAgain() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    a.fetch();
    assertEquals(Errors.NONE, a.acknowledge(0, 4, Type.ACCEPT));
    CompletableFuture<ShareFetchResult> waiting = new Consumer("b").ask(WAIT_MS);
    RequestContexts.disconnect(a.context);
    assertEquals(List.of("5-9 x 2"), acquired(waiting));
  }

  @Test
  public void aFirstOffsetThatCantBeFoundIsLoggedAndSoughtOnlyForConsumers() throws Exception {
    settings = begin(new FirstOffset.Ago(Duration.ofSeconds(Long.MAX_VALUE)), false); // overflows
    try (LogLines log = new LogLines(Class.forName("milena.broker.share.delivery.ShareLeader"))) {
      Consumer a = new Consumer("a");
      assertEquals(List.of(), acquired(a.ask(1)));
      // The leader of an earlier test may still log the same line, with another reason.
      String line =
          "group g gets no records of t-0 until its first offset can be found: long overflow";
      await(() -> assertEquals(1, log.containing(line).size()));
      RequestContexts.disconnect(a.context);
      await(() -> assertNull(leaders.find(new SharePartitionKey("g", partition.id()))));
      assertEquals(1, log.containing(line).size());
    }
  }

  /** It would go on from where it was, whatever offsets an administrator sets meanwhile. */
  @Test
  public void nothingIsKeptOfAGroupWhoseLastConsumerHasDied() throws Exception {
    Consumer a = new Consumer("a");
    CompletableFuture<ShareFetchResult> waiting = a.ask(WAIT_MS);
    SharePartitionKey key = new SharePartitionKey("g", partition.id());
    ShareHandle leader = leaders.find(key);
    await(() -> assertEquals("It has begun", 0, leader.view().nextOffset()));
    loop.execute(
        () -> {
          RequestContexts.disconnect(a.context);
          // The leader hears of it before the waiting request has ended, and then refuses this.
          leader.acknowledge("a", List.of(new Acknowledgement(0, 0, bytes(Type.ACCEPT)))).join();
        });
    assertEquals(List.of(), acquired(waiting));
    await(() -> assertNull(leaders.find(key)));
  }

  @Test
  public void theNextLeaderDeliversWhatWasNeverAcknowledged() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    a.fetch();
    assertEquals(Errors.NONE, a.acknowledge(5, 9, Type.ACCEPT));
    CompletableFuture<ShareFetchResult> waiting = a.ask(WAIT_MS);
    partition.leads(false, 1);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), data(waiting).errorCode());
    partition.leads(true, 2);
    assertEquals(List.of("0-4 x 1"), a.fetch());
  }

  @Test
  public void aFencedLeaderGivesUp() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    a.fetch();
    states.fence();
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, a.acknowledge(0, 9, Type.ACCEPT));
    assertEquals("It reads the state again", List.of("0-9 x 1"), a.fetch());
  }

  @Test
  public void anAcknowledgementThatCantBeStoredFails() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    a.fetch();
    states.rejection = Errors.COORDINATOR_NOT_AVAILABLE;
    assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, a.acknowledge(0, 9, Type.ACCEPT));
    states.rejection = null;
    assertEquals(Errors.NONE, a.acknowledge(0, 9, Type.ACCEPT));
  }

  @Test
  public void metricsShowWhatIsInWork() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    a.fetch();
    a.acknowledge(5, 9, Type.REJECT);
    Map<String, Double> shown = ShownMetrics.by(new ShareGauges(leaders));
    String labels = "{group=\"g\",topic=\"t\",partition=\"0\"}";
    String prefix = "kafka_server_sharepartitionmetrics_";
    assertEquals(10, shown.get(prefix + "inflightmessagecount" + labels), 0);
    assertEquals(2, shown.get(prefix + "inflightbatchcount" + labels), 0);
    Map<String, Double> counted = ShownMetrics.by(counters);
    assertEquals(1, counted.get("kafka_server_sharesessioncache_sharesessionscount"), 0);
    String rejected = "recordacknowledgements_total{ackType=\"Reject\"}";
    assertEquals(5, counted.get("kafka_server_sharegroupmetrics_" + rejected), 0);
  }

  @Test
  public void aSessionIsOneConsumersAndInOrder() throws Exception {
    append(1);
    Consumer a = new Consumer("a");
    assertFails(Errors.INVALID_REQUEST, () -> a.ask(0, accept(0, 0))); // nothing to accept yet
    a.epoch = 3;
    assertFails(Errors.SHARE_SESSION_NOT_FOUND, () -> a.ask(0));
    a.epoch = 0;
    a.fetch();
    a.epoch = 3;
    assertFails(Errors.INVALID_SHARE_SESSION_EPOCH, () -> a.ask(0));
    a.epoch = 0;
    assertEquals("In a new session", List.of(), acquired(a.ask(0)));
    assertEquals("it still has the record", Errors.NONE, a.acknowledge(0, 0, Type.RELEASE));
    assertEquals(List.of("0-0 x 2"), a.fetch());
    a.epoch = -1;
    a.ask(0).get(WAIT_MS, TimeUnit.MILLISECONDS);
    assertEquals("The end releases", List.of("0-0 x 3"), new Consumer("b").fetch());
  }

  @Test
  public void aRequestWithoutAGroupIsInvalid() {
    ShareFetchRequestData request = new Consumer("a").request(0);
    for (String none : new String[] {null, ""}) {
      assertFails(Errors.INVALID_REQUEST, () -> fetches.groupId(request.setGroupId(none)));
    }
  }

  @Test
  public void thereIsRoomForSoManySessions() throws Exception {
    for (String member : List.of("a", "b", "c")) {
      new Consumer(member).ask(0);
    }
    assertEquals(
        Errors.SHARE_SESSION_LIMIT_REACHED.code(),
        fetches
            .handle(RequestContexts.version(2, loop), new Consumer("d").request(1), any -> true)
            .toCompletableFuture()
            .get(WAIT_MS, TimeUnit.MILLISECONDS)
            .errorCode());
  }

  /** With a quota for one batch or two in ten seconds. */
  @Test
  public void aConsumerAtItsLimitAcquiresNothing() throws Exception {
    for (int batch = 0; batch < 4; batch++) {
      append(1);
    }
    ClientQuotas quotas = new ClientQuotas(new Windows(11, 1));
    quotas.change(Quotas.of("user=ANONYMOUS consumer_byte_rate=10"));
    Consumer a = new Consumer("a");
    a.quota = quotas.of(KafkaPrincipal.ANONYMOUS, "shop");
    assertEquals("cut to what is left of the quota", List.of("0-0 x 1"), a.fetch());
    assertEquals("a whole batch", List.of("1-1 x 1"), a.fetch());
    assertEquals(0, a.quota.pauseMs());
    assertEquals("at the limit", List.of(), a.fetch());
    assertTrue(a.quota.pauseMs() > 0);
    a.quota = RequestQuota.NONE;
    assertEquals("for the first time", List.of("2-3 x 1"), a.fetch());
  }

  /** Of a topic, a request may name partitions that don't exist. */
  @Test
  public void thereIsRoomForSoManyPartitions() {
    Consumer a = new Consumer("a");
    ShareFetchRequestData request = a.request(0);
    FetchTopic topic = request.topics().iterator().next();
    for (int k = 1; k <= 3 * ShareSessions.PARTITIONS_MAX; k++) {
      topic.partitions().add(new FetchPartition().setPartitionIndex(k));
    }
    assertFails(Errors.SHARE_SESSION_LIMIT_REACHED, () -> a.send(request, any -> true));
    a.epoch = 1;
    assertFails(Errors.SHARE_SESSION_NOT_FOUND, () -> a.ask(0));
  }

  @Test
  public void aDeletedTopicFailsAlone() throws Exception {
    append(1);
    Consumer a = new Consumer("a");
    ShareFetchRequestData request = a.request(WAIT_MS);
    FetchTopic deleted = new FetchTopic().setTopicId(Uuid.randomUuid());
    deleted.partitions().add(new FetchPartition());
    request.topics().add(deleted);
    ShareFetchResult response = a.send(request, any -> true).get(WAIT_MS, TimeUnit.MILLISECONDS);
    responses.add(response);
    assertEquals(Errors.NONE.code(), response.errorCode());
    assertEquals(
        Errors.UNKNOWN_TOPIC_ID.code(),
        response.responses().find(deleted.topicId()).partitions().get(0).errorCode());
    assertEquals(
        1, response.responses().find(topics.id("t")).partitions().get(0).acquiredRecords().size());
  }

  @Test
  public void aForbiddenTopicIsRejected() throws Exception {
    append(1);
    Consumer a = new Consumer("a");
    assertEquals(
        Errors.TOPIC_AUTHORIZATION_FAILED.code(),
        data(a.send(a.request(WAIT_MS), topic -> false)).errorCode());
    assertEquals(List.of("0-0 x 1"), a.fetch());
  }
}
