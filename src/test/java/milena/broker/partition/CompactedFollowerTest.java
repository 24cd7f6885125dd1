package milena.broker.partition;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.FetcherCommand.Rejected;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.common.OffsetAndEpoch;
import milena.common.config.TestSettings;
import milena.log.TieredLog;
import milena.log.TruncatedRecords;
import milena.log.TruncatedRecords.Standing;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.record.RecordBatch;
import milena.replication.FollowerState.Response;
import milena.simulation.disk.MemoryDisk;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A follower of a compacted topic has committed offsets 0 to 99 in epoch 1, and 100 to 199 in epoch
 * 2. Its leader doesn't know epoch 2.
 */
public class CompactedFollowerTest extends JUnitSuite {
  private static final int EPOCH = 5;
  private static final long LEADERS_END = 400;
  private static final Response AGREES = new Response(LEADERS_END, 0, null, false);

  private final Path directory = new MemoryDisk().getPath("data");
  private final PartitionRegistry registry = new PartitionRegistry();
  private Replica replica;

  @Before
  public void start() throws IOException {
    try (TieredLog own = new TieredLog(Files.createDirectory(directory).resolve("t-0"))) {
      own.fill(100, 1).fill(200, 2).log.flush(NOW);
    }
    Files.writeString(directory.resolve("replication-offset-checkpoint"), "0\n1\nt 0 200\n");
    ReplicaDirectory loaded = ReplicaDirectory.load(LogDirectory.open(directory), new Uuid(1, 1));
    ReplicaHost host =
        TestHosts.alone(Replicas.SELF, registry, () -> NOW, Runnable::run, failed -> {});
    replica = new Replica(Replicas.id(0), host, new NoMailbox());
    replica.onMessage(
        new BecomeReplica(
            "t",
            Replicas.image(EPOCH, 0, 2, List.of(1, 2), 2),
            TestSettings.topic(Map.of("cleanup.policy", "compact")),
            loaded,
            false));
  }

  @After
  public void stop() {
    replica.onStopped();
  }

  @Test
  public void setsAsideTheRecordsThatTheLeaderHasCompactedAndReportsNoLoss() throws IOException {
    assertEquals(at(100), respond(200, firstEpochEndsAt(250)));
    assertLog(100, true);
    assertEquals(List.of(Standing.UNKNOWN), standings());
    respond(100, AGREES, batch(250, 3));
    assertLog(251, true);
  }

  @Test
  public void reportsALossIfTheLeadersNextEpochStartsWithinItsLog() throws IOException {
    assertEquals(at(100), respond(200, firstEpochEndsAt(150)));
    assertEquals(List.of(Standing.ACKNOWLEDGED), standings());
  }

  @Test
  public void keepsItsLogIfTheLeaderHasCommittedNothingThere() throws IOException {
    Response uncommitted = new Response(100, 0, new OffsetAndEpoch(250, 1), false);
    assertTrue(respond(200, uncommitted) instanceof Rejected);
    assertLog(200, false);
  }

  private List<Standing> standings() throws IOException {
    return TruncatedRecords.in(directory).stream().map(TruncatedRecords.Kept::standing).toList();
  }

  private static Position at(long offset) {
    return new Position(Replicas.id(0), EPOCH, offset, 1, 0);
  }

  private static Response firstEpochEndsAt(long offset) {
    return new Response(LEADERS_END, 0, new OffsetAndEpoch(offset, 1), false);
  }

  private static ByteBuffer batch(long offset, int epoch) {
    ByteBuffer batch = TieredLog.batch(offset);
    RecordBatch.at(batch, 0).assign(offset, epoch);
    return batch;
  }

  private FetcherCommand respond(long fetchOffset, Response response) {
    return respond(fetchOffset, response, ByteBuffer.allocate(0));
  }

  private FetcherCommand respond(long fetchOffset, Response response, ByteBuffer records) {
    List<FetcherCommand> results = new ArrayList<>();
    replica.onMessage(
        new Fetched(
            EPOCH, fetchOffset, response, records, new ResponseMemory(() -> {}), results::add));
    return results.get(0);
  }

  private void assertLog(long end, boolean hasSetAside) throws IOException {
    assertEquals(end, registry.find(Replicas.id(0)).view().log().logEndOffset());
    assertEquals(
        hasSetAside,
        LogFiles.namesIn(directory).stream().anyMatch(name -> name.endsWith("-truncated")));
  }
}
