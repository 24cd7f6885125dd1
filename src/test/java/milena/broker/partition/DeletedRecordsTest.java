package milena.broker.partition;

import static org.junit.Assert.assertEquals;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.common.config.LogConfig;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogFiles;
import milena.testing.FileTrees;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Deleted records don't return after a crash. */
public class DeletedRecordsTest extends JUnitSuite {
  private static final TopicPartition NAME = new TopicPartition("t", 0);
  private static final RecordsDeleted TO_2 = new RecordsDeleted(Errors.NONE.code(), 2);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private Replicas node;

  @Before
  public void start() throws IOException {
    node = new Replicas(folder.newFolder().toPath());
  }

  @After
  public void stop() throws IOException {
    node.close();
  }

  @Test
  public void respondsToADeletionOnceTheLogStartIsSaved() throws IOException {
    ActorRef<Command> leader = leaderOfThree();
    TestProbe<RecordsDeleted> probe = node.kit.createTestProbe();
    CountDownLatch disk = new CountDownLatch(1);
    for (int i = 0; i < 2; i++) {
      node.blocking.execute(() -> awaitQuietly(disk));
    }
    // The deadline limits only the wait for other replicas.
    leader.tell(new DeleteRecords(2, System.nanoTime(), probe.getRef()::tell));
    probe.expectNoMessage(Duration.ofMillis(100));
    assertEquals(Map.of(), node.files.readCheckpoint(Checkpoint.LOG_START));
    disk.countDown();
    assertEquals(TO_2, probe.receiveMessage());
    assertEquals(Map.of(NAME, 2L), node.files.readCheckpoint(Checkpoint.LOG_START));
  }

  @Test
  public void respondsAtOnceWhenTheRecordsAreDeletedAlready() {
    ActorRef<Command> leader = leaderOfThree();
    TestProbe<RecordsDeleted> probe = node.kit.createTestProbe();
    for (long before : new long[] {2, 1, 2}) {
      leader.tell(new DeleteRecords(before, Long.MAX_VALUE, probe.getRef()::tell));
      assertEquals(TO_2, probe.receiveMessage());
    }
  }

  @Test
  public void deletedRecordsDoNotReturnWithAnOlderPartitionDirectory() throws IOException {
    for (int deletedBefore : new int[] {2, 5}) { // within the copy, and past its end
      stopCleanly(leaderOfThree());
      Path partition = node.files.partitionPath(NAME);
      Path older = FileTrees.copy(partition, folder.newFolder().toPath().resolve("t-0"));
      restart(node.files.path());
      stopAfterDeleting(leaderOfThree(), deletedBefore);
      node.files.erase(partition);
      Files.move(older, partition);

      restart(node.files.path());
      node.leader(0, LogConfig.DEFAULT);
      assertEquals(deletedBefore, node.view(0).log().logStartOffset());
      restart(folder.newFolder().toPath());
    }
  }

  @Test
  public void theCheckpointOfAnotherTopicDeletesNothing() throws IOException {
    stopAfterDeleting(leaderOfThree(), 2);
    LogFiles.writeTopicId(node.files.partitionPath(NAME), new Uuid(8, 8));
    restart(node.files.path());

    var options = node.directory.firstOpening(NAME, new Uuid(8, 8), Integer.MAX_VALUE);
    assertEquals(0, options.logStartOffset());
  }

  private void stopAfterDeleting(ActorRef<Command> leader, long before) throws IOException {
    TestProbe<RecordsDeleted> probe = node.kit.createTestProbe();
    leader.tell(new DeleteRecords(before, Long.MAX_VALUE, probe.getRef()::tell));
    assertEquals(new RecordsDeleted(Errors.NONE.code(), before), probe.receiveMessage());
    stopCleanly(leader);
  }

  private void stopCleanly(ActorRef<Command> replica) {
    node.stop(replica, true);
    new UpkeepTasks(node.host, node.directory).finish(true, 1);
  }

  private void restart(Path logDirectory) throws IOException {
    node.close();
    node = new Replicas(logDirectory);
  }

  private ActorRef<Command> leaderOfThree() {
    ActorRef<Command> leader = node.leader(0, LogConfig.DEFAULT);
    node.append(leader, 1, node.batch("a", "b", "c")).await();
    return leader;
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
