package milena.kafka.api.share.delivery;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.broker.partition.FilePartition;
import milena.broker.partition.PartitionView;
import milena.broker.partition.TestReplica;
import milena.broker.reading.ReadAhead;
import milena.broker.reading.TieredReplica;
import milena.broker.share.delivery.ShareGauges;
import milena.broker.share.delivery.ShareHandle;
import milena.broker.share.delivery.ShareLeaders;
import milena.common.FirstOffset;
import milena.common.config.ThrottleConfig.Windows;
import milena.it.fixture.Await;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import milena.kafka.api.data.LocalTopics;
import milena.kafka.api.group.GroupProtocols;
import milena.log.KeyedLog;
import milena.quota.ClientQuotas;
import milena.quota.Quotas;
import milena.quota.RequestQuota;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.Keys;
import milena.share.delivery.Acknowledgement;
import milena.share.delivery.Acknowledgement.Type;
import milena.share.delivery.ShareSettings;
import milena.share.state.SharePartitionKey;
import milena.testing.LogLines;
import milena.testing.ShownMetrics;
import milena.tier.SegmentChain;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.Before;
import org.junit.BeforeClass;
import org.junit.Rule;
import org.junit.Test;
import org.junit.function.ThrowingRunnable;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** ShareFetch and ShareAcknowledge, with real leaders on partitions in files. */
public class ShareApisTest extends JUnitSuite {
  private static final int WAIT_MS = 20_000;
  private static ActorTestKit kit;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
  private final LocalTopics topics = new LocalTopics();
  private final StoredStates states = new StoredStates();
  private final List<ShareFetchAnswer> answers = new ArrayList<>();
  private volatile ShareSettings settings = settings(30_000, 2000);
  private ShareFetchHandler fetches;
  private ShareAcknowledgeHandler acknowledgements;
  private ShareLeaders leaders;
  private ShareCounters counters;
  private FilePartition partition;
  private long logEnd;

  @BeforeClass
  public static void startActors() {
    kit =
        ActorTestKit.create(
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.load())
                .resolve());
  }

  @AfterClass
  public static void stopActors() {
    kit.shutdownTestKit();
  }

  @Before
  public void hostAPartition() {
    topics.topic("t", 1);
    partition = topics.host("t", 0);
    leaders =
        new ShareLeaders(
            kit.system(),
            new ShareLeaders.Setup(
                states,
                group -> settings,
                null,
                new ReadAhead(loop, System::nanoTime),
                Time.SYSTEM));
    ShareSessions sessions = new ShareSessions(3, leaders);
    counters = new ShareCounters(sessions);
    GroupProtocols protocols = topics.groupProtocols();
    acknowledgements =
        new ShareAcknowledgeHandler(protocols, leaders, topics.partitions(), sessions, counters);
    fetches =
        new ShareFetchHandler(
            protocols, leaders, topics.partitions(), sessions, acknowledgements, 1 << 20);
  }

  @After
  public void nothingStaysOpen() {
    answers.forEach(ShareFetchAnswer::close);
    assertEquals(0, partition.openSlices.get());
    topics.close();
    loop.shutdownNow();
  }

  private static ShareSettings begin(FirstOffset firstOffset, boolean committedOnly) {
    return new ShareSettings(30_000, 5, 2000, committedOnly, true, firstOffset, false);
  }

  private static ShareSettings settings(int lockMs, int locks) {
    return new ShareSettings(lockMs, 5, locks, false, true, FirstOffset.Edge.EARLIEST, false);
  }

  private void append(int records) {
    append(records, new BatchBuilder(Compression.NONE));
  }

  private void append(int records, BatchBuilder batch) {
    for (int i = 0; i < records; i++) {
      batch.append(1, null, new byte[] {1});
    }
    partition.write(batch.build());
    logEnd += records;
    partition.publish(logEnd, logEnd);
  }

  /** A share consumer as far as this API goes. */
  private final class Consumer {
    private final String member;
    private RequestContext context = RequestContexts.version(2, loop);
    private RequestQuota quota = RequestQuota.NONE;
    private int epoch;

    Consumer(String member) {
      this.member = member;
    }

    CompletableFuture<ShareFetchAnswer> ask(int waitMs, AcknowledgementBatch... batches) {
      return send(request(waitMs, batches), topic -> true);
    }

    ShareFetchRequestData request(int waitMs, AcknowledgementBatch... batches) {
      FetchPartition fetched = new FetchPartition().setPartitionIndex(0);
      fetched.setAcknowledgementBatches(List.of(batches));
      FetchTopic topic = new FetchTopic().setTopicId(topics.id("t"));
      topic.partitions().add(fetched);
      ShareFetchRequestData request =
          new ShareFetchRequestData()
              .setGroupId("g")
              .setMemberId(member)
              .setShareSessionEpoch(epoch)
              .setMaxWaitMs(waitMs)
              .setMinBytes(1)
              .setMaxRecords(500)
              .setBatchSize(500);
      request.topics().add(topic);
      return request;
    }

    CompletableFuture<ShareFetchAnswer> send(
        ShareFetchRequestData request, Predicate<String> mayRead) {
      context = RequestContexts.next(context);
      CompletableFuture<ShareFetchAnswer> answer =
          fetches
              .handle(RequestContexts.withQuota(context, quota), request, mayRead)
              .thenApply(response -> (ShareFetchAnswer) response)
              .toCompletableFuture();
      epoch++;
      return answer;
    }

    /** What it gets: "first-last x deliveries". */
    List<String> fetch(AcknowledgementBatch... batches) throws Exception {
      return acquired(ask(WAIT_MS, batches));
    }

    Errors acknowledge(long first, long last, int... types) throws Exception {
      ShareAcknowledgeRequestData.AcknowledgePartition acknowledged =
          new ShareAcknowledgeRequestData.AcknowledgePartition()
              .setPartitionIndex(0)
              .setAcknowledgementBatches(
                  List.of(
                      new ShareAcknowledgeRequestData.AcknowledgementBatch()
                          .setFirstOffset(first)
                          .setLastOffset(last)
                          .setAcknowledgeTypes(bytes(types))));
      ShareAcknowledgeRequestData.AcknowledgeTopic topic =
          new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topics.id("t"));
      topic.partitions().add(acknowledged);
      ShareAcknowledgeRequestData request =
          new ShareAcknowledgeRequestData()
              .setGroupId("g")
              .setMemberId(member)
              .setShareSessionEpoch(epoch++);
      request.topics().add(topic);
      context = RequestContexts.next(context);
      return Errors.forCode(
          acknowledgements
              .handle(context, request, any -> true)
              .toCompletableFuture()
              .get(WAIT_MS, TimeUnit.MILLISECONDS)
              .responses()
              .iterator()
              .next()
              .partitions()
              .get(0)
              .errorCode());
    }
  }

  private static List<Byte> bytes(int... types) {
    return Arrays.stream(types).mapToObj(type -> (byte) type).toList();
  }

  private static AcknowledgementBatch accept(long first, long last) {
    return new AcknowledgementBatch()
        .setFirstOffset(first)
        .setLastOffset(last)
        .setAcknowledgeTypes(bytes(Type.ACCEPT));
  }

  private PartitionData data(CompletableFuture<ShareFetchAnswer> answer) throws Exception {
    ShareFetchAnswer got = answer.get(WAIT_MS, TimeUnit.MILLISECONDS);
    answers.add(got);
    assertEquals(Errors.NONE.code(), got.errorCode());
    return got.responses().isEmpty()
        ? new PartitionData()
        : got.responses().iterator().next().partitions().get(0);
  }

  private List<String> acquired(CompletableFuture<ShareFetchAnswer> answer) throws Exception {
    PartitionData data = data(answer);
    assertEquals(Errors.NONE, Errors.forCode(data.errorCode()));
    List<String> all = new ArrayList<>();
    for (AcquiredRecords each : data.acquiredRecords()) {
      all.add(each.firstOffset() + "-" + each.lastOffset() + " x " + each.deliveryCount());
    }
    return all;
  }

  @Test
  public void aStorageErrorIsAnsweredAfterTheWaitSinceClientsRetryAtOnce() throws Exception {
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
    CompletableFuture<ShareFetchAnswer> waiting = a.ask(WAIT_MS);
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
    CompletableFuture<ShareFetchAnswer> waiting = new Consumer("b").ask(WAIT_MS);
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
    CompletableFuture<ShareFetchAnswer> waiting = new Consumer("a").ask(WAIT_MS);
    states.open.complete(null);
    assertEquals(List.of("0-0 x 1"), acquired(waiting));
  }

  @Test
  public void whatADisconnectedConsumerHadComesAgain() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    a.fetch();
    assertEquals(Errors.NONE, a.acknowledge(0, 4, Type.ACCEPT));
    CompletableFuture<ShareFetchAnswer> waiting = new Consumer("b").ask(WAIT_MS);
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
    CompletableFuture<ShareFetchAnswer> waiting = a.ask(WAIT_MS);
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

  private static void await(Runnable assertion) {
    kit.createTestProbe()
        .awaitAssert(
            () -> {
              assertion.run();
              return null;
            });
  }

  @Test
  public void theNextLeaderDeliversWhatWasNeverAnswered() throws Exception {
    append(10);
    Consumer a = new Consumer("a");
    a.fetch();
    assertEquals(Errors.NONE, a.acknowledge(5, 9, Type.ACCEPT));
    CompletableFuture<ShareFetchAnswer> waiting = a.ask(WAIT_MS);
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
    states.refusal = Errors.COORDINATOR_NOT_AVAILABLE;
    assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, a.acknowledge(0, 9, Type.ACCEPT));
    states.refusal = null;
    assertEquals(Errors.NONE, a.acknowledge(0, 9, Type.ACCEPT));
  }

  @Test
  public void decryptedRecordsCountAsUnsentBeforeTheyAreWritten() throws Exception {
    try (KeyedLog log = new KeyedLog(folder.getRoot().toPath(), topics.id("t"))) {
      log.put("k=first");
      log.put("k=second");
      host(log);
      Consumer a = new Consumer("a");
      RequestContexts.setUnsentBytesOfNode(a.context, (64 << 20) - 1);

      assertEquals(List.of("0-1 x 1"), a.fetch());
      a.acknowledge(0, 1, Type.RELEASE);
      assertEquals("one batch", List.of("0-0 x 2"), a.fetch());
      Await.until("the bytes are released", () -> RequestContexts.heldBytes(a.context) == 0);
    }
  }

  @Test
  public void aFetchThatWaitsHoldsNoBytesForRecordsThatItPassedOver() throws Exception {
    try (KeyedLog log = new KeyedLog(folder.getRoot().toPath(), topics.id("t"))) {
      log.put("k=first");
      log.put("k=second");
      log.keys = new Keys(Map.of(), Map.of("shop-1", KeyedLog.SHOP_1.id()));
      host(log);
      Consumer a = new Consumer("a");
      CompletableFuture<ShareFetchAnswer> waiting = a.ask(Integer.MAX_VALUE);
      Await.until("bytes were counted", () -> a.context.connection().unsentBytesOfNode() > 0);
      Await.until("the bytes are released", () -> RequestContexts.heldBytes(a.context) == 0);
      assertFalse(waiting.isDone());
    }
  }

  @Test
  public void aGroupReadsTheStoreFromATimeOnAndPassesABridge() throws Exception {
    partition.leave(topics.registry());
    try (TieredReplica tiered =
        new TieredReplica(folder.getRoot().toPath(), topics.id("t"), 100, 10)) {
      for (int i = 0; i < 243; i++) { // the leap in time begins a segment
        tiered.keyed.append(tiered.batch(i < 42 ? 0 : Long.MAX_VALUE).build());
      }
      tiered.copy().bridge(1_000_000_000).write(1).start(topics.registry());
      settings = begin(FirstOffset.parse("by_duration:PT1H"), true);
      loop.scheduleWithFixedDelay(tiered::load, 0, 5, TimeUnit.MILLISECONDS);

      Consumer a = new Consumer("a");
      assertEquals(List.of("42-141 x 1"), a.fetch());
      assertEquals(List.of("142-241 x 1"), a.fetch(accept(42, 141)));
      assertEquals(List.of("1000000242-1000000242 x 1"), a.fetch(accept(142, 241)));
    }
  }

  /** Replaces the partition with a log of two records. */
  private void host(KeyedLog log) {
    partition.leave(topics.registry());
    PartitionView view =
        new PartitionView(
            partition.id(),
            partition.view().name(),
            true,
            0,
            3,
            0,
            2,
            2,
            log.log.view(),
            SegmentChain.UNLISTED,
            true,
            false);
    new TestReplica(view, null).enter(topics.registry());
  }

  @Test
  public void oldRecordsAreLoadedBeforeTheyAreRead() throws Exception {
    append(10);
    partition.recentFrom(10);
    assertEquals(List.of("0-9 x 1"), new Consumer("a").fetch());
    assertEquals(1, partition.loads.get());
  }

  @Test
  public void oldRecordsAreLoadedOnceForManyFetches() throws Exception {
    append(500);
    append(500);
    partition.recentFrom(Long.MAX_VALUE);
    Consumer a = new Consumer("a");
    assertEquals(List.of("0-499 x 1"), a.fetch());
    append(500);
    assertEquals(List.of("500-999 x 1"), a.fetch());
    assertEquals(1, partition.loads.get());
    assertEquals(List.of("1000-1499 x 1"), a.fetch());
    assertEquals(2, partition.loads.get());
  }

  @Test
  public void aFetchGoesOnBehindLoadedRecordsThatAreGone() throws Exception {
    append(500);
    append(500);
    partition.recentFrom(Long.MAX_VALUE);
    Consumer a = new Consumer("a");
    assertEquals(List.of("0-499 x 1"), a.fetch());
    append(500);
    partition.startsAt(1000);
    assertEquals(List.of("1000-1499 x 1"), acquired(a.ask(0)));
  }

  @Test
  public void aNewGroupBeginsWhereItsSettingsSay() throws Exception {
    append(5);
    settings = begin(FirstOffset.Edge.LATEST, false);
    CompletableFuture<ShareFetchAnswer> waiting = new Consumer("a").ask(WAIT_MS);
    SharePartitionKey key = new SharePartitionKey("g", partition.id());
    await(() -> assertEquals("It has begun", 5, leaders.find(key).view().nextOffset()));
    append(1);
    assertEquals(List.of("5-5 x 1"), acquired(waiting));
  }

  @Test
  public void abortedRecordsAreHiddenUnderReadCommitted() throws Exception {
    settings = begin(FirstOffset.Edge.EARLIEST, true);
    append(2, ofTransaction(7));
    append(3, ofTransaction(8));
    partition.write(new ControlRecord(false, 0).toBatch(7, (short) 0, 1)).abort(7, 0, 5);
    partition.publish(6, 2); // the other transaction is open
    CompletableFuture<ShareFetchAnswer> waiting = new Consumer("a").ask(WAIT_MS);
    assertEquals(List.of(), acquired(new Consumer("b").ask(100)));
    partition.write(new ControlRecord(true, 0).toBatch(8, (short) 0, 1)).publish(7, 7);
    assertEquals(List.of("2-4 x 1"), acquired(waiting));
  }

  private static BatchBuilder ofTransaction(long producer) {
    return new BatchBuilder(Compression.NONE).producer(producer, (short) 0, 0).transactional(true);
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

  private static void assertFails(Errors error, ThrowingRunnable call) {
    assertEquals(error, Errors.forException(Assert.assertThrows(ApiException.class, call)));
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
    ShareFetchAnswer answer = a.send(request, any -> true).get(WAIT_MS, TimeUnit.MILLISECONDS);
    answers.add(answer);
    assertEquals(Errors.NONE.code(), answer.errorCode());
    assertEquals(
        Errors.UNKNOWN_TOPIC_ID.code(),
        answer.responses().find(deleted.topicId()).partitions().get(0).errorCode());
    assertEquals(
        1, answer.responses().find(topics.id("t")).partitions().get(0).acquiredRecords().size());
  }

  @Test
  public void aForbiddenTopicIsRefused() throws Exception {
    append(1);
    Consumer a = new Consumer("a");
    assertEquals(
        Errors.TOPIC_AUTHORIZATION_FAILED.code(),
        data(a.send(a.request(WAIT_MS), topic -> false)).errorCode());
    assertEquals(List.of("0-0 x 1"), a.fetch());
  }
}
