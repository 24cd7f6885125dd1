package milena.kafka.api.data;

import static milena.broker.reading.TieredReplica.FETCH_WAIT_MS;
import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.FilePartition;
import milena.broker.reading.TieredReplica;
import milena.common.config.TierConfig;
import milena.it.fixture.Await;
import milena.kafka.api.RequestContexts;
import milena.record.ControlRecord;
import milena.testing.ShownMetrics;
import milena.tiering.core.SegmentChain;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Fetch and ListOffsets below the local start. Partition 0 has 0-99 only in the store, 100-199 in
 * both tiers, and 200-249 only on its disk. Partition 1 isn't tiered.
 */
public class StoredRecordsTest extends JUnitSuite {
  private static final int BATCH_BYTES = 78;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final LocalTopics topics = new LocalTopics();
  private final FetchHandler handler = topics.fetchHandler(1);
  private final List<FetchResult> responses = new ArrayList<>();
  private TieredReplica tiered;
  private FilePartition local;

  @Before
  public void hostTwoPartitions() throws IOException {
    loop.freezeTime();
    tiered = new TieredReplica(folder.getRoot().toPath(), topics.topic("t", 2), 100, 10);
    tiered.write(250).copy().removeBelow(100).start(topics.registry());
    local = topics.host("t", 1);
  }

  @After
  public void close() {
    responses.forEach(FetchResult::close);
    tiered.close();
    topics.close();
    loop.finish();
  }

  @Test
  public void aFetchLeavesWhenItsPieceHasArrived() {
    var response = fetch(request(0, at(0, 10)).setMinBytes(1 << 20));
    assertFalse("even if the client wouldn't wait", response.isDone());
    load();
    assertEquals(90 * BATCH_BYTES, part(response, 0).records().sizeInBytes());
    assertEquals(0, tiered.handle.watchers());
  }

  @Test
  public void localRecordsDoNotWaitForTheStore() {
    local.append("a");
    var first = fetch(request(500, at(0, 0), at(1, 0)));
    assertEmpty(part(first, 0));
    assertTrue(part(first, 1).records().sizeInBytes() > 0);

    var second = fetch(request(500, at(0, 0), at(1, 1)));
    local.append("b");
    loop.runPendingTasks();
    assertTrue(part(second, 1).records().sizeInBytes() > 0);

    load();
    assertEquals(100 * BATCH_BYTES, part(fetch(request(500, at(0, 0))), 0).records().sizeInBytes());
    assertEquals("downloaded once", List.of(0, 100 * BATCH_BYTES), tiered.requests);
  }

  @Test
  public void aConsumerWaitsWithoutAnErrorWhileTheStoreIsAway() {
    tiered.isAway = true;
    for (int maxWaitMs : new int[] {0, 60_000}) {
      var response = fetch(request(maxWaitMs, at(0, 0)));
      load();
      pass(FETCH_WAIT_MS - 1);
      assertFalse(response.isDone());
      pass(1);
      assertEmpty(part(response, 0));
    }
    assertEquals(2, shown("kafka_server_delayedremotefetchmetrics_expires_total"), 0);

    tiered.isAway = false;
    var response = fetch(request(500, at(0, 0)));
    load();
    assertEquals(100 * BATCH_BYTES, part(response, 0).records().sizeInBytes());
  }

  @Test
  public void aSessionWaitsForTheListAndThenForThePiece() {
    tiered.publish(true, SegmentChain.UNLISTED);
    var first = fetch(request(0, at(0, 0)).setSessionEpoch(FetchMetadata.INITIAL_EPOCH));
    pass(FETCH_WAIT_MS);
    assertEmpty(part(first, 0));

    var second = fetch(request(500).setSessionId(first.join().sessionId()).setSessionEpoch(1));
    tiered.publish();
    loop.runPendingTasks();
    assertFalse(second.isDone());
    load();
    assertEquals(100 * BATCH_BYTES, part(second, 0).records().sizeInBytes());
  }

  @Test
  public void bothTiersShareTheBytesOfAResponse() throws IOException {
    tiered.read(0, 1);
    local.append("a".repeat(10)).append("b".repeat(10));
    var storeLast = fetch(request(0, at(1, 0), at(0, 0)).setMaxBytes(5 * BATCH_BYTES + 10));
    assertEquals(3 * BATCH_BYTES, part(storeLast, 0).records().sizeInBytes());
    var storeFirst = fetch(request(0, at(0, 0), at(1, 0)).setMaxBytes(5 * BATCH_BYTES + 10));
    assertEquals(5 * BATCH_BYTES, part(storeFirst, 0).records().sizeInBytes());
    assertEquals(0, part(storeFirst, 1).records().sizeInBytes());
  }

  @Test
  public void readCommittedHearsOfAbortedTransactionsInTheStore() throws IOException {
    tiered.keyed.append(tiered.batch(NOW).producer(7, (short) 0, 0).transactional(true).build());
    tiered.write(60).keyed.append(new ControlRecord(false, 0).toBatch(7, (short) 0, NOW));
    tiered.move().publish();
    var response = fetch(request(0, at(0, 240)).setIsolationLevel((byte) 1));
    load();
    assertEquals(250, part(response, 0).abortedTransactions().get(0).firstOffset());
  }

  @Test
  public void aSegmentThatGoesDuringAFetchResetsNobody() throws IOException {
    tiered.removeBelow(200);
    var response = fetch(request(0, at(0, 150)));
    tiered.publish();
    loop.runPendingTasks();
    load();
    assertEquals(50 * BATCH_BYTES, part(response, 0).records().sizeInBytes());
  }

  @Test
  public void onlyTheLeaderServesWhatAFollowerMayHaveRemoved() {
    assertTrue(NearestReplica.mayLack(tiered.handle.view(), 199));
    assertFalse(NearestReplica.mayLack(tiered.handle.view(), 200));
    tiered.publish(false, SegmentChain.UNLISTED);
    assertTrue(NearestReplica.mayLack(tiered.handle.view(), 200));
    assertFalse(NearestReplica.mayLack(local.view(), 0));

    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER.code(), part(fetch(request(0, at(0, 99))), 0).errorCode());
    assertEquals(Errors.NONE.code(), part(fetch(request(0, at(0, 100))), 0).errorCode());
  }

  @Test
  public void theLeaderMeasuresTheWaitForTheStore() {
    assertEquals(0, topics.pace(0).storePercent());
    var response = fetch(request(0, at(0, 0)));
    Await.until("the wait shows", () -> topics.pace(0).storePercent() > 0);
    assertEquals(0, topics.pace(0).diskPercent());
    response.cancel(false);
  }

  @Test
  public void listOffsetsNamesTheEdgesOfTheTiers() {
    assertEquals(List.of(0L, 100L, 199L, 200L, 250L), offsets(-2, -4, -5, -6, -1));
    assertEquals(0, lookUp(-5, 0).join().leaderEpoch());
    tiered.publish(true, new SegmentChain(List.of(), 0));
    assertEquals(List.of(-1L, 0L), offsets(-5, -6));
    tiered.publish(true, SegmentChain.UNLISTED);
    assertEquals(List.of(-1L, -1L, 249L), offsets(-5, -6, -3));
    assertEquals(-1, lookUp(-6, 0).join().leaderEpoch());
  }

  @Test
  public void aSearchWaitsForTheStoreWithoutAThread() {
    var found = lookUp(NOW + 42, 60_000);
    assertFalse(found.isDone());
    assertEquals("a newer record needs no store", List.of(142L), offsets(NOW + 142));
    tiered.load();
    assertEquals(42, found.join().offset());
    assertEquals(NOW + 42, found.join().timestamp());
    Await.until("it stops watching", () -> tiered.handle.watchers() == 0);
  }

  @Test
  public void aSearchEndsAtTheRequestsLimitOrTheSettings() {
    assertEquals(Errors.REQUEST_TIMED_OUT.code(), lookUp(NOW + 42, 20).join().errorCode());
    tiered.limits = new TierConfig.Reading(1, 1, Long.MAX_VALUE, 500, 20, 1 << 20);
    assertEquals(Errors.REQUEST_TIMED_OUT.code(), lookUp(NOW + 42, 0).join().errorCode());
    assertEquals(2, shown("kafka_server_delayedremotelistoffsetsmetrics_expires_total"), 0);

    var waiting = lookUp(NOW + 42, 60_000);
    tiered.publish(false, SegmentChain.UNLISTED);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), waiting.join().errorCode());
  }

  private double shown(String name) {
    return ShownMetrics.by(tiered.cache).get(name);
  }

  private void load() {
    tiered.load();
    loop.runPendingTasks();
  }

  private void pass(long ms) {
    tiered.nowMs += ms;
    loop.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    loop.runScheduledPendingTasks();
  }

  private static void assertEmpty(PartitionData data) {
    assertEquals(Errors.NONE.code(), data.errorCode());
    assertEquals(0, data.records().sizeInBytes());
    assertEquals(0, data.logStartOffset());
  }

  private CompletableFuture<? extends FetchResponseData> fetch(FetchRequestData request) {
    return handler
        .handle(RequestContexts.version(12, loop.eventLoop()), request)
        .toCompletableFuture();
  }

  private static FetchRequestData request(int maxWaitMs, FetchPartition... positions) {
    FetchRequestData request = new FetchRequestData().setMaxWaitMs(maxWaitMs).setMinBytes(1);
    request.topics().add(new FetchTopic().setTopic("t").setPartitions(List.of(positions)));
    return request;
  }

  private static FetchPartition at(int partition, long offset) {
    return new FetchPartition()
        .setPartition(partition)
        .setFetchOffset(offset)
        .setPartitionMaxBytes(1 << 20);
  }

  private PartitionData part(CompletableFuture<? extends FetchResponseData> response, int index) {
    assertTrue("It still waits", response.isDone());
    responses.add((FetchResult) response.join());
    return response.join().responses().get(0).partitions().stream()
        .filter(part -> part.partitionIndex() == index)
        .findFirst()
        .orElseThrow();
  }

  private List<Long> offsets(long... timestamps) {
    List<Long> offsets = new ArrayList<>();
    for (long timestamp : timestamps) {
      offsets.add(lookUp(timestamp, 0).join().offset());
    }
    return offsets;
  }

  private CompletableFuture<ListOffsetsPartitionResponse> lookUp(long timestamp, int timeoutMs) {
    ListOffsetsRequestData request =
        new ListOffsetsRequestData().setReplicaId(-1).setTimeoutMs(timeoutMs);
    request
        .topics()
        .add(
            new ListOffsetsTopic()
                .setName("t")
                .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp))));
    return new ListOffsetsHandler(topics.partitions(), Runnable::run)
        .handle(RequestContexts.version(11), request)
        .thenApply(response -> response.topics().get(0).partitions().get(0))
        .toCompletableFuture();
  }
}
