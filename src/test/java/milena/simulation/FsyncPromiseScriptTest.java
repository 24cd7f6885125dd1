package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import milena.log.disk.BootMark;
import milena.log.disk.DurableFiles;
import milena.log.disk.RunMark;
import milena.log.journal.JournalReplay;
import milena.testing.SeedRule;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** When a replica that requires fsync stays eligible after a power loss. */
public class FsyncPromiseScriptTest extends JUnitSuite {
  private static final int PAGE_BYTES = 4096;
  private static final String FLUSH_MESSAGES = "flush.messages";

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final ScriptedCluster cluster = new ScriptedCluster(seeds);

  @Test
  public void twoOfThreeReplicasServeWithoutTheLastLeader() {
    List<Entry> acknowledged = writeWithFsync();
    losePowerInOrder();

    cluster.start(2, 3);

    cluster.awaitIsr(2, 3);
    assertEquals(acknowledged, cluster.records(2));
    assertEquals(acknowledged, cluster.records(3));
  }

  @Test
  public void recordsFromBeforeTheSettingAreFsyncedBeforeThePromise() {
    cluster.create(3, Map.of("min.insync.replicas", "2"));
    List<Entry> acknowledged = cluster.write(3);
    cluster.configure(FLUSH_MESSAGES, "1");
    cluster.await("the promise", () -> hasPromised(2));
    losePowerInOrder();

    cluster.start(2);

    cluster.awaitLeader(2);
    assertEquals(acknowledged, cluster.records(2));
  }

  @Test
  public void aLeaderFromOutsideTheIsrAcknowledgesARetryOnlyAfterItsOwnFsync() {
    cluster.create(2, Map.of(FLUSH_MESSAGES, "1", "unclean.leader.election.enable", "true"));
    cluster.write(1);
    cluster.shutDown(2);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
    cluster.start(2);
    cluster.replica(2).broker.process().blockingDelayMs = 5_000;
    cluster.await("the copy", () -> cluster.records(2).size() == 2);
    cluster.crash(1);
    cluster.awaitLeader(2);

    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));

    assertFalse(cluster.replica(2).files.isUnflushed(cluster.records(2).get(1)));
  }

  @Test
  public void aReplicaFsyncsUntilItHasWithdrawnItsPromise() {
    cluster.create(3, Map.of("min.insync.replicas", "2"));
    cluster.configure(FLUSH_MESSAGES, "1");
    cluster.await("the promise", () -> hasPromised(2));
    cluster.configure(FLUSH_MESSAGES, "1000");
    while (hasPromised(2)) {
      Entry record = cluster.write(1).get(0);
      assertTrue(!hasPromised(2) || !cluster.replica(2).files.isUnflushed(record));
    }
    assertTrue(cluster.replica(2).files.isUnflushed(cluster.write(1).get(0)));
    losePowerInOrder();

    assertReturnsIneligible();
  }

  @Test
  public void aCopyIsNotEligible() {
    writeWithFsync();
    losePowerInOrder();
    cluster.restoreDisk(cluster.snapshot(2, false));

    assertReturnsIneligible();
  }

  @Test
  public void aReplicaWithoutItsJournalIsNotEligible() throws IOException {
    writeWithFsync();
    losePowerInOrder();
    Files.delete(journal());
    cluster.onFilesChanged(2);

    assertReturnsIneligible();
  }

  /** Otherwise, a journal that is deleted after a power loss could go unnoticed. */
  @Test
  public void thePromiseHasTheSizeOfTheJournalBeforeAWriteIsAcknowledged() throws IOException {
    cluster.create(1, Map.of());
    cluster.configure(FLUSH_MESSAGES, "1");
    cluster.await("the promise", () -> hasPromised(1));
    Path journal = directory(1).resolve("milena.journal.0");

    for (int i = 0; i < 20; i++) {
      cluster.write(1);
      long promisedBytes = RunMark.read(directory(1)).promise().journalBytes();
      assertTrue(Files.notExists(journal) || promisedBytes >= Files.size(journal));
    }
    assertTrue(Files.exists(journal));
  }

  @Test
  public void aReplicaWithAnEmptiedJournalIsNotEligible() throws IOException {
    assertIneligibleWithJournal(bytes -> new byte[0]);
    assertTrue(Files.exists(directory(2).resolve(JournalReplay.KEPT_FILE)));
  }

  @Test
  public void aReplicaWithAShortenedJournalIsNotEligible() throws IOException {
    assertIneligibleWithJournal(bytes -> Arrays.copyOf(bytes, PAGE_BYTES));
    assertTrue(Files.exists(directory(2).resolve(JournalReplay.KEPT_FILE)));
  }

  @Test
  public void aReplicaWithAZeroedJournalIsNotEligible() throws IOException {
    assertIneligibleWithJournal(bytes -> new byte[bytes.length]);
    assertTrue(Files.exists(directory(2).resolve(JournalReplay.KEPT_FILE)));
  }

  @Test
  public void aReplicaWithAnOverwrittenJournalEntryIsNotEligible() throws IOException {
    assertIneligibleWithJournal(
        bytes -> {
          Arrays.fill(bytes, PAGE_BYTES, bytes.length, (byte) 7);
          return bytes;
        });
  }

  @Test
  public void aTornLastJournalEntryIsPartOfAPowerLoss() throws IOException {
    List<Entry> acknowledged = writeWithFsync();
    losePowerInOrder();
    byte[] bytes = Files.readAllBytes(journal());
    int last = lastCommitIn(bytes);
    bytes = Arrays.copyOf(bytes, Math.max(bytes.length, last + 2 * PAGE_BYTES));
    // The next commit got as far as its header, which names the bytes after the last entry.
    ByteBuffer.wrap(bytes)
        .put(last + PAGE_BYTES, bytes, last, 21)
        .putInt(
            last + PAGE_BYTES + 13,
            ByteBuffer.wrap(bytes).getInt(last + 13) + ByteBuffer.wrap(bytes).getInt(last + 17));
    Files.write(journal(), bytes);
    cluster.onFilesChanged(2);

    cluster.start(2);

    cluster.awaitLeader(2);
    assertEquals(acknowledged, cluster.records(2));
  }

  @Test
  public void aReplicaWithADamagedEntryBeforeTheLastIsNotEligible() throws IOException {
    assertIneligibleWithJournal(
        bytes -> {
          bytes[lastCommitIn(bytes) - PAGE_BYTES + 30] ^= 1;
          return bytes;
        });
  }

  private static int lastCommitIn(byte[] journal) {
    int lastByte = journal.length - 1;
    while (journal[lastByte] == 0) {
      lastByte--;
    }
    return lastByte / PAGE_BYTES * PAGE_BYTES;
  }

  @Test
  public void anIdleLeaderFsyncsItsEarlierRecordsWhenTheSettingArrives() {
    cluster.create(3, Map.of("min.insync.replicas", "2"));
    List<Entry> acknowledged = cluster.write(3);

    cluster.configure(FLUSH_MESSAGES, "1");

    cluster.await("the leader's promise", () -> hasPromised(1));
    losePowerInOrder();
    cluster.start(1);
    cluster.awaitLeader(1);
    assertEquals(acknowledged, cluster.records(1));
  }

  @Test
  public void aBlockLevelSnapshotWaitsForTheEligibleReplica() {
    List<Entry> acknowledged = new ArrayList<>(writeWithFsync());
    cluster.crash(3);
    cluster.awaitUpkeep();
    ScriptedCluster.Snapshot older = cluster.snapshot(1, true);
    acknowledged.addAll(cluster.write(3));
    cluster.awaitUpkeep();
    cluster.losePower(2);
    cluster.losePower(1);
    cluster.restoreDisk(older);
    cluster.losePower(1);

    cluster.start(1, 3);

    cluster.awaitUpkeep();
    assertFalse(cluster.partition().hasLeader());
    cluster.start(2);
    cluster.awaitIsr(1, 2, 3);
    assertEquals(acknowledged, cluster.records(1));
  }

  /** Only the brokers of a tiered topic have a lease in the simulation. */
  @Test
  public void aSnapshotFromAnOutageOfTheControllersWaitsForTheEligibleReplica() {
    cluster.create(
        3,
        Map.of(FLUSH_MESSAGES, "1", "min.insync.replicas", "2", "remote.storage.enable", "true"));
    List<Entry> acknowledged = new ArrayList<>(cluster.write(3));
    cluster.crash(3);
    cluster.awaitUpkeep();
    cluster.cutFromControllers(1, 2);
    cluster.awaitUpkeep();
    ScriptedCluster.Snapshot older = cluster.snapshot(1, true);
    acknowledged.addAll(cluster.writeTo(1, 3));
    cluster.losePower(1, 2);
    cluster.healNetwork();
    cluster.restoreDisk(older);
    cluster.losePower(1);
    cluster.start(1, 3);
    cluster.awaitUpkeep();
    assertFalse(cluster.partition().hasLeader());
    cluster.start(2);
    cluster.awaitIsr(1, 2, 3);
    assertEquals(acknowledged, cluster.records(1));
    cluster.await("the promise", () -> hasPromised(1) && hasPromised(2));
  }

  @Test
  public void aChangeOfOwnerKeepsThePromise() {
    List<Entry> acknowledged = writeWithFsync();
    losePowerInOrder();
    cluster.disk(2).changeOwner();

    cluster.start(2);

    cluster.awaitLeader(2);
    assertEquals(acknowledged, cluster.records(2));
  }

  private void assertIneligibleWithJournal(UnaryOperator<byte[]> damage) throws IOException {
    writeWithFsync();
    losePowerInOrder();
    Files.write(journal(), damage.apply(Files.readAllBytes(journal())));
    cluster.onFilesChanged(2);

    assertReturnsIneligible();
  }

  private Path journal() {
    return directory(2).resolve("milena.journal.0");
  }

  @Test
  public void aDiskThatHasHadAnErrorIsNotEligible() {
    writeWithFsync();
    losePowerInOrder();
    BootMark.remove(directory(2));

    assertReturnsIneligible();
  }

  @Test
  public void aPowerLossDuringRetentionIsNoDamage() throws IOException {
    cluster.create(
        2, Map.of(FLUSH_MESSAGES, "1", "internal.segment.bytes", ScriptedCluster.ONE_RECORD));
    List<Entry> acknowledged = cluster.write(4);
    cluster.shutDown(2);
    cluster.expire(acknowledged.subList(0, 3));
    cluster.await("retention", () -> cluster.replica(1).log().logStartOffset() > 0);
    DurableFiles.forceDirectory(directory(1).resolve("t-0")); // the renames reach the disk first
    cluster.losePower(1);

    cluster.start(1);

    cluster.awaitLeader(1);
    assertTrue(cluster.records(1).contains(acknowledged.get(3)));
  }

  private List<Entry> writeWithFsync() {
    cluster.create(3, Map.of(FLUSH_MESSAGES, "1", "min.insync.replicas", "2"));
    return cluster.write(3);
  }

  /** Leaves brokers 2 and 1 eligible. */
  private void losePowerInOrder() {
    cluster.losePower(3);
    cluster.losePower(2);
    cluster.losePower(1);
    assertTrue(cluster.partition().elr().contains(2));
  }

  private void assertReturnsIneligible() {
    cluster.startAndRegister(2);
    // By now the checkpoints may reveal the loss too, but only when the log opens.
    assertFalse(cluster.partition().isCandidate(2));
  }

  private boolean hasPromised(int broker) {
    try {
      return !RunMark.read(directory(broker)).promise().topics().isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path directory(int broker) {
    return cluster.disk(broker).getPath(SimulatedBroker.LOG_DIRECTORY);
  }
}
