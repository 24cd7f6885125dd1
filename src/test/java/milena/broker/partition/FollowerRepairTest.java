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
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.FetcherCommand.Rejected;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.common.config.LogConfig;
import milena.log.TieredLog;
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

/** A follower had the offsets 0 to 299, and has lost the segment with 100 to 199. */
public class FollowerRepairTest extends JUnitSuite {
  private static final int EPOCH = 3;

  private final MemoryDisk disk = new MemoryDisk();
  private final Path directory = disk.getPath("data");
  private final PartitionRegistry registry = new PartitionRegistry();
  private Replica replica;

  @Before
  public void start() throws IOException {
    try (TieredLog own = new TieredLog(Files.createDirectory(directory).resolve("t-0"))) {
      own.fill(300, EPOCH).log.flush(NOW);
      Files.delete(LogFiles.path(own.directory, 100, LogFiles.LOG));
    }
    Files.writeString(directory.resolve("recovery-point-offset-checkpoint"), "0\n1\nt 0 300\n");
    ReplicaDirectory loaded = ReplicaDirectory.load(LogDirectory.open(directory), new Uuid(1, 1));
    ReplicaHost host =
        TestHosts.alone(Replicas.SELF, registry, () -> NOW, Runnable::run, failed -> {});
    replica = new Replica(Replicas.id(0), host, new NoMailbox());
    replica.onMessage(
        new BecomeReplica(
            "t", Replicas.image(EPOCH, 0, 2, List.of(1, 2), 2), LogConfig.DEFAULT, loaded, false));
  }

  @After
  public void stop() {
    replica.onStopped();
  }

  @Test
  public void truncatesOnlyAfterTheLeaderHasShownAllLaterRecords() throws IOException {
    assertEquals(at(250), respond(100, batches(100, 250)));
    assertLog(300, false);
    assertEquals(at(100), respond(250, batches(250, 300)));
    assertLog(100, true);
  }

  @Test
  public void keepsItsLogIfTheLeaderLacksTheSameRecords() throws IOException {
    assertEquals(at(300), respond(100, batches(200, 250)));
    assertLog(300, false);
  }

  @Test
  public void keepsItsLogIfTheLeaderLacksOtherRecords() throws IOException {
    respond(100, batches(100, 220));
    assertEquals(at(300), respond(220, batches(230, 300)));
    assertLog(300, false);
  }

  @Test
  public void waitsWhileTheLeaderIsCorruptAtALaterOffset() throws IOException {
    ByteBuffer corrupt = batches(100, 300);
    corrupt.put(corrupt.limit() - 2, (byte) '?');
    assertTrue(respond(100, corrupt) instanceof Rejected);
    assertLog(300, false);
  }

  @Test
  public void waitsForRoomAndKeepsNoSecondCopyOnAFullDisk() throws IOException {
    int missingBytes = batches(100, 200).remaining();
    disk.leaveFree(missingBytes / 2);
    assertTrue(respond(100, batches(100, 300)) instanceof Rejected);
    assertLog(300, false);

    disk.leaveFree(2L * missingBytes);
    assertEquals(at(100), respond(100, batches(100, 300)));
    assertLog(100, false);
  }

  private static Position at(long offset) {
    return new Position(Replicas.id(0), EPOCH, offset, EPOCH, 0);
  }

  private static ByteBuffer batches(long from, long to) {
    ByteBuffer all = ByteBuffer.allocate(1 << 16);
    for (long offset = from; offset < to; offset++) {
      ByteBuffer batch = TieredLog.batch(offset);
      RecordBatch.at(batch, 0).assign(offset, EPOCH);
      all.put(batch);
    }
    return all.flip();
  }

  private FetcherCommand respond(long fetchOffset, ByteBuffer records) {
    List<FetcherCommand> results = new ArrayList<>();
    replica.onMessage(
        new Fetched(
            EPOCH,
            fetchOffset,
            new Response(400, 0, null, false),
            records,
            new ResponseMemory(() -> {}),
            results::add));
    return results.get(0);
  }

  private void assertLog(long end, boolean hasSetAside) throws IOException {
    assertEquals(end, registry.find(Replicas.id(0)).view().log().logEndOffset());
    assertEquals(
        hasSetAside,
        LogFiles.namesIn(directory).stream().anyMatch(name -> name.endsWith("-truncated")));
  }
}
