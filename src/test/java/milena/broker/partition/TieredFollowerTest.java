package milena.broker.partition;

import static org.junit.Assert.assertEquals;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.FetcherCommand.Rejected;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.DescribeFollowers;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.config.LogConfig;
import milena.log.TieredHistory;
import milena.log.TieredLog;
import milena.log.disk.LogFiles;
import milena.replication.FollowerState.Response;
import milena.testing.ShownMetrics;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A follower that finds the offsets 100 to 249 of a tiered log on its disk, and no checkpoints. */
public class TieredFollowerTest extends JUnitSuite {
  private static final LogConfig TIERED = TieredLog.config(Map.of());
  private static final LogConfig OFF = TieredLog.config(Map.of("remote.storage.enable", false));

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Replicas node;
  private TestProbe<FetcherCommand> fetcher;
  private ActorRef<Command> replica;
  private TieredHistory at400;
  private int epoch = 3;

  @Before
  public void start() throws IOException {
    try (TieredLog leader = new TieredLog(folder.newFolder().toPath())) {
      at400 = leader.fill(410, 3).log.view().historyUpTo(400);
    }
    Path directory = folder.newFolder().toPath();
    try (TieredLog own = new TieredLog(directory.resolve("t-0"))) {
      own.fill(250, 3).retain(100);
    }
    node = new Replicas(directory);
    node.nowMs.set(TieredLog.LATER);
    fetcher = node.kit.createTestProbe();
    replica = node.spawn(0);
  }

  @After
  public void end() throws IOException {
    node.close();
  }

  @Test
  public void startsAtTheLogStartWithAllOfTheStoreCommitted() {
    follow(TIERED);
    assertEquals("0 100 250", extent());
    assertEquals(100, node.view(0).highWatermark());
  }

  @Test
  public void dropsSegmentsBelowTheToldEnd() {
    follow(TIERED);
    hear(told(200));
    replica.tell(Tick.RETENTION);
    fetcher.awaitAssert(
        () -> {
          assertEquals("0 200 250", extent());
          return null;
        });
  }

  @Test
  public void keepsSegmentsAfterTheToldEndFellOrItsEpochOrTieringEnded() throws Exception {
    follow(TIERED);
    hear(told(200));
    hear(told(-1));
    assertKeeps("0 100 250");
    hear(told(200));
    follow(TIERED);
    assertKeeps("0 100 250");
    hear(told(200));
    replica.tell(new Reconfigure(OFF));
    replica.tell(new Reconfigure(TIERED));
    assertKeeps("100 100 250");
  }

  @Test
  public void keepsSegmentsBelowAnEndThatItWasToldWhileTieringWasOff() throws Exception {
    follow(OFF);
    hear(told(200));
    replica.tell(new Reconfigure(TIERED));
    assertKeeps("100 100 250");
  }

  /** A deletion would wait for a flush, so this waits for all that the blocking threads do. */
  private void assertKeeps(String expected) throws Exception {
    replica.tell(Tick.RETENTION);
    extent();
    CyclicBarrier bothThreads = new CyclicBarrier(2);
    node.blocking.invokeAll(List.<Callable<Integer>>of(bothThreads::await, bothThreads::await));
    assertEquals(expected, extent());
  }

  @Test
  public void startsOnItsDiskIfTieringEndedWhileItWasDown() {
    follow(OFF);
    assertEquals("100 100 250", extent());
  }

  @Test
  public void followsARisingLogStartButNotAnOlderOne() {
    follow(TIERED);
    assertEquals(new Position(Replicas.id(0), epoch, 250, 3, 40), hear(startingAt(40)));
    follow(TIERED);
    hear(startingAt(0));
    assertEquals("40 100 250", extent());
  }

  @Test
  public void beginsBehindTheStoreAndCountsIt() {
    follow(TIERED);
    assertEquals(new Position(Replicas.id(0), epoch, 400, 3, 0), hear(moved()));
    assertEquals("0 400 400", extent());
    assertEquals(400, node.view(0).highWatermark());
    assertEquals(40, node.view(0).log().activeProducers().size());
    assertCounts(1, 0);
  }

  @Test
  public void setsItsLogAsideIfTheLeaderCouldNotListRemoteStorage() throws IOException {
    follow(TIERED);
    hear(moved());
    assertEquals(1, setAsideCount());
  }

  @Test
  public void discardsItsLogAfterAListing() throws IOException {
    follow(TIERED);
    hear(new Response(410, 0, null, false, 400, at400, null));
    assertEquals("0 400 400", extent());
    assertEquals(0, setAsideCount());
  }

  private long setAsideCount() throws IOException {
    return LogFiles.namesIn(node.directory.path()).stream()
        .filter(name -> name.endsWith("-truncated"))
        .count();
  }

  @Test
  public void waitsWithThatUntilItKnowsThatTheTopicIsTiered() {
    follow(OFF);
    assertEquals(new Rejected(Replicas.id(0), epoch), hear(moved()));
    assertEquals("100 100 250", extent());
    assertCounts(1, 1);
  }

  private void assertCounts(long requests, long errors) {
    Map<String, Double> shown = ShownMetrics.by(node.host.counters());
    String name = "kafka_server_brokertopicmetrics_buildremotelogauxstate";
    assertEquals(requests, shown.get(name + "requests_total").longValue());
    assertEquals(errors, shown.get(name + "errors_total").longValue());
  }

  private static Response told(long tieredEnd) {
    return new Response(250, 0, null, false, tieredEnd, null, null);
  }

  private static Response startingAt(long logStart) {
    return new Response(250, logStart, null, false);
  }

  private Response moved() {
    return new Response(410, 0, null, false, -1, at400, null);
  }

  private void follow(LogConfig config) {
    epoch++;
    replica.tell(
        new BecomeReplica(
            "t", Replicas.image(epoch, epoch, 2, 1, 2), config, node.directory, false));
  }

  private FetcherCommand hear(Response response) {
    ResponseMemory memory = new ResponseMemory(() -> {});
    replica.tell(
        new Fetched(epoch, 250, response, ByteBuffer.allocate(0), memory, fetcher.ref()::tell));
    return fetcher.receiveMessage();
  }

  /** After the replica has handled all earlier messages. */
  private String extent() {
    DescribeFollowers request = new DescribeFollowers(new CompletableFuture<>());
    replica.tell(request);
    request.response().join();
    return TieredLog.extent(node.view(0).log());
  }
}
