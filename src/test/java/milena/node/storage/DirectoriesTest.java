package milena.node.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.raft.RaftSettings;
import milena.common.StartFailure;
import milena.metadata.BrokerImage;
import milena.metadata.Images;
import milena.metadata.PreviousStop;
import org.apache.kafka.common.Uuid;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.function.ThrowingRunnable;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Which node and cluster log directories belong to. */
public class DirectoriesTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aNewDirectoryGetsAnIdAtOnceAndItsClusterLater() throws Exception {
    List<Uuid> ids;
    try (Directories directories = Directories.open(1, paths("a", "b"), null)) {
      ids = directories.ids();
      assertNotEquals(ids.get(0), ids.get(1));
      assertEquals(Optional.empty(), directories.clusterId());
      directories.join("cluster-one");
    }
    try (Directories directories = Directories.open(1, paths("a", "b"), null)) {
      assertEquals(ids, directories.ids());
      assertEquals(Optional.of("cluster-one"), directories.clusterId());
    }
  }

  @Test
  public void anotherNodesDirectoryIsRejected() {
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.join("cluster-one");
    }
    rejects(() -> Directories.open(2, paths("a"), null), "belongs to node 1, this is node 2");
    rejects(() -> Directories.open(2, paths("b", "a"), null), "belongs to node 1, this is node 2");
    Directories.open(2, paths("b"), null).close();
  }

  @Test
  public void aDirectoryThatNoClusterHasUsedServesAnyNode() throws Exception {
    Directories.open(1, paths("a", "b"), null).close();
    Directories.open(2, paths("a"), null).close();
    Files.createDirectories(paths("b").get(0).resolve(RaftSettings.DIRECTORY));
    rejects(() -> Directories.open(2, paths("b"), null), "belongs to node 1, this is node 2");
  }

  @Test
  public void apacheKafkasDataAreNamedAsSuchAndWhatItsToolHasFormattedIsNew() throws Exception {
    Path metadata = Files.createDirectories(paths("a").get(0).resolve("__cluster_metadata-0"));
    Files.createFile(metadata.resolve("00000000000000000000-0000000000.checkpoint"));
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      assertFalse(directories.holdPartitions());
    }
    Files.createFile(metadata.resolve("00000000000000000000.log"));
    rejects(() -> Directories.open(1, paths("a"), null), "holds data of Apache Kafka");
    Files.createDirectories(paths("b").get(0));
    Files.writeString(paths("b").get(0).resolve("meta.properties"), "version=0\nbroker.id=1\n");
    rejects(() -> Directories.open(1, paths("b"), null), "holds data of Apache Kafka");
  }

  @Test
  public void anotherClustersDirectoryIsRejected() {
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.join("cluster-one");
      rejects(() -> directories.join("cluster-two"), "belongs to the cluster cluster-one");
    }
    try (Directories directories = Directories.open(1, paths("b"), null)) {
      directories.join("cluster-two");
    }
    rejects(() -> Directories.open(1, paths("a", "b"), null), "belongs to the cluster cluster-two");
  }

  @Test
  public void aCopyOfADirectoryIsRejectedBesideIt() throws Exception {
    Directories.open(1, paths("a"), null).close();
    Path copy = Files.createDirectory(paths("b").get(0));
    Files.copy(paths("a").get(0).resolve("meta.properties"), copy.resolve("meta.properties"));
    rejects(() -> Directories.open(1, paths("a", "b"), null), "is a copy of " + paths("a").get(0));
  }

  @Test
  public void aDirectoryInUseIsRejected() {
    try (Directories first = Directories.open(1, paths("a"), null)) {
      assertEquals(1, first.ids().size());
      rejects(() -> Directories.open(1, paths("a"), null), "a");
    }
    Directories.open(1, paths("a"), null).close();
  }

  @Test
  public void partitionsWithoutTheirMetadataLogAreRejected() throws Exception {
    Path metadata = folder.getRoot().toPath().resolve("a");
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.requireNoPartitions(metadata);
      Files.createDirectories(folder.getRoot().toPath().resolve("a/orders-0"));
      rejects(() -> directories.requireNoPartitions(metadata), "hold partitions");
    }
  }

  @Test
  public void aStopWithoutTheMarkIsACrashOfTheProcessWithinOneBoot() throws Exception {
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      assertEquals(PreviousStop.LOSSY, directories.read().previousStop());
      assertEquals(PreviousStop.PROCESS_CRASH, directories.read().previousStop());
      Files.writeString(folder.getRoot().toPath().resolve("a/milena.boot"), "another\n");
      assertEquals(PreviousStop.LOSSY, directories.read().previousStop());
      directories.all().get(0).markCleanShutdown(7);
      assertEquals(PreviousStop.CLEAN, directories.read().previousStop());
    }
  }

  @Test
  public void aCrashOfTheMachineCountsUntilARunRegisters() throws Exception {
    Path boot = folder.getRoot().toPath().resolve("a/milena.boot");
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.read();
      register(directories, 5);
      Files.writeString(boot, "another\n");
      assertEquals(PreviousStop.LOSSY, directories.read().previousStop());
      assertEquals("after a failed start", PreviousStop.LOSSY, directories.read().previousStop());
      register(directories, 7);
      assertEquals(PreviousStop.PROCESS_CRASH, directories.read().previousStop());

      directories.all().get(0).markCleanShutdown(7);
      Files.writeString(boot, "another\n");
      assertEquals(PreviousStop.CLEAN, directories.read().previousStop());
      assertEquals(PreviousStop.PROCESS_CRASH, directories.read().previousStop());
    }
  }

  @Test
  public void aPowerLossThatTakesTheRunMarkCountsUntilARunRegisters() throws Exception {
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.read();
      register(directories, 5);
    }
    Files.delete(folder.getRoot().toPath().resolve("a/milena.runs"));
    Files.writeString(folder.getRoot().toPath().resolve("a/milena.boot"), "another\n");
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      assertEquals(PreviousStop.LOSSY, directories.read().previousStop());
      assertEquals("after a failed start", PreviousStop.LOSSY, directories.read().previousStop());
    }
  }

  @Test
  public void aCopyOfARunningBrokerIsOutdatedUntilARunRegisters() throws Exception {
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.read();
      BrokerImage first = register(directories, 5);
      replaceBootMarkWithACopy();
      assertEquals(PreviousStop.LOSSY, directories.read().previousStop());
      assertTrue(directories.histories().get(0).predates(first));

      directories.read();
      assertTrue("after a failed start", directories.histories().get(0).predates(first));

      BrokerImage second = register(directories, 7);
      directories.all().get(0).markCleanShutdown(7);
      replaceBootMarkWithACopy();
      assertEquals(PreviousStop.CLEAN, directories.read().previousStop());
      assertFalse(directories.histories().get(0).predates(second));
    }
  }

  @Test
  public void aCopyNamesItsRunUnlessAnotherDirectoryKnowsLaterMetadata() throws Exception {
    try (Directories directories = Directories.open(1, paths("a"), paths("metadata").get(0))) {
      directories.read();
      BrokerImage first = register(directories, 5);
      HistoryMark.write(directories.paths(), Images.brokers(1));
      replaceBootMarkWithACopy();
      directories.read();
      assertTrue(directories.histories().get(0).wasCopiedFrom(first));

      BrokerImage second = register(directories, 7);
      assertFalse(directories.histories().get(0).wasCopiedFrom(second));

      HistoryMark.write(paths("metadata"), Images.brokers(2));
      replaceBootMarkWithACopy();
      directories.read();
      assertTrue(directories.histories().get(0).predates(second));
      assertFalse(directories.histories().get(0).wasCopiedFrom(second));
    }
  }

  @Test
  public void aSnapshotOfAFirstRunThatRecordedNoBrokerEpochIsOutdated() throws Exception {
    Path runs = folder.getRoot().toPath().resolve("a/milena.runs");
    byte[] snapshot;
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.read();
      snapshot = Files.readAllBytes(runs);
    }
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.read();
      BrokerImage secondRun = register(directories, 7);
      Files.write(runs, snapshot);
      directories.read();
      assertTrue(directories.histories().get(0).predates(secondRun));
    }
  }

  @Test
  public void aGarbledBootMarkCountsAsAnotherBoot() throws Exception {
    try (Directories directories = Directories.open(1, paths("a"), null)) {
      directories.read();
      for (String name : List.of("a/milena.boot", "a/milena.boot.inode")) {
        Files.write(folder.getRoot().toPath().resolve(name), new byte[] {-1, -2});
      }
      assertEquals(PreviousStop.LOSSY, directories.read().previousStop());
      assertEquals(1, directories.histories().size());
    }
  }

  private static BrokerImage register(Directories directories, long epoch) {
    directories.registered(epoch);
    List<Uuid> ids = List.of(directories.histories().get(0).directory());
    return new BrokerImage(
        1, epoch, directories.incarnation(), Map.of(), Optional.empty(), ids, false, false);
  }

  private void replaceBootMarkWithACopy() throws IOException {
    Path mark = folder.getRoot().toPath().resolve("a/milena.boot");
    Path copy = Files.copy(mark, mark.resolveSibling("copy"), StandardCopyOption.COPY_ATTRIBUTES);
    Files.move(copy, mark, StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  public void aBrokerStartsWithoutADiskThatDoesNotWork() throws Exception {
    Files.writeString(paths("broken").get(0), "a file where the directory should be");
    try (Directories directories = Directories.open(1, paths("a", "broken"), null)) {
      assertEquals(1, directories.ids().size());
      List<ReplicaDirectory> read = directories.read().directories();
      assertEquals(List.of(true, false), read.stream().map(ReplicaDirectory::isOnline).toList());
      assertEquals(paths("broken").get(0), read.get(1).path());
    }
    rejects(() -> Directories.open(1, paths("broken"), null), "exists and is not a directory");
    Files.writeString(paths("too").get(0), "another one");
    rejects(() -> Directories.open(1, paths("broken", "too"), null), "too can't be used");
  }

  private List<Path> paths(String... names) {
    return List.of(names).stream().map(folder.getRoot().toPath()::resolve).toList();
  }

  private static void rejects(ThrowingRunnable action, String because) {
    StartFailure rejection = Assert.assertThrows(StartFailure.class, action);
    assertTrue(rejection.getMessage(), rejection.getMessage().contains(because));
    assertEquals(rejection.getMessage(), -1, rejection.getMessage().indexOf('\n'));
  }
}
