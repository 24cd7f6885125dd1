package milena.broker.partition;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import akka.actor.typed.ActorRef;
import java.nio.file.Files;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.broker.throttle.ReplicationQuota;
import milena.common.OffsetAndEpoch;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.common.config.ThrottleConfig.Windows;
import milena.log.disk.LogDirectory;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class ReplicaMoveTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aLeaderKeepsLeadingInAnotherDirectory() throws Exception {
    try (Replicas node = new Replicas(folder.newFolder("a").toPath());
        LogDirectory files = LogDirectory.open(folder.newFolder("b").toPath())) {
      ReplicaDirectory target = ReplicaDirectory.load(files, new Uuid(1, 2));
      ActorRef<Command> leader = node.leader(0, LogConfig.DEFAULT);
      node.append(leader, -1, node.batch("a")).await();
      leader.tell(
          new BecomeReplica(
              "t",
              Replicas.image(3, 1, Replicas.SELF, Replicas.SELF),
              LogConfig.DEFAULT,
              node.directory,
              false));
      move(node, target);

      assertSame(target, node.awaitHandle(0).directory());
      assertFalse(Files.exists(node.directory.path().resolve("t-0")));
      assertEquals(
          "an epoch without records",
          new OffsetAndEpoch(1, 3),
          node.view(0).log().endOffsetForEpoch(3));
      assertEquals(Errors.NONE, node.append(leader, -1, node.batch("b")).await().error());
      assertEquals(2, node.view(0).highWatermark());
    }
  }

  @Test
  public void aMoveKeepsTheCommittedEpochOfADeletedRecord() throws Exception {
    try (Replicas node = new Replicas(folder.newFolder("a").toPath());
        LogDirectory files = LogDirectory.open(folder.newFolder("b").toPath())) {
      ReplicaDirectory target = ReplicaDirectory.load(files, new Uuid(1, 2));
      ActorRef<Command> leader = node.leader(0, LogConfig.DEFAULT);
      node.append(leader, -1, node.batch("a")).await();
      TopicPartition name = node.view(0).name();
      Uuid topicId = Replicas.id(0).topicId();
      node.directory.noteHighWatermark(name, topicId, 1, node.view(0).log().epochs());
      var deleted = node.kit.<RecordsDeleted>createTestProbe();
      leader.tell(new DeleteRecords(1, Long.MAX_VALUE, deleted.getRef()::tell));
      assertEquals(Errors.NONE.code(), deleted.receiveMessage().errorCode());

      move(node, target);

      assertEquals(0, target.committedEpoch(name, topicId));
    }
  }

  @Test
  public void aMoveAcknowledgesWhatWaitedForTheJournal() throws Exception {
    try (Replicas node = new Replicas(folder.newFolder("a").toPath());
        LogDirectory files = LogDirectory.open(folder.newFolder("b").toPath())) {
      var journal = node.kit.<GroupCommit.Command>createTestProbe();
      node.directory.commitThrough(journal.ref()::tell);
      ActorRef<Command> leader = node.leader(0, TestSettings.topic(Map.of("flush.messages", 1)));
      node.append(leader, -1, node.batch("a")).await();
      var waiting = node.append(leader, -1, node.batch("b"));
      journal.expectMessageClass(GroupCommit.Write.class);

      move(node, ReplicaDirectory.load(files, new Uuid(1, 2)));

      assertEquals(Errors.NONE, waiting.await().error());
    }
  }

  private static void move(Replicas node, ReplicaDirectory target) throws Exception {
    CompletableFuture<Boolean> moved = new CompletableFuture<>();
    node.kit.spawn(
        ReplicaMove.create(
            new ReplicaMove.Plan(
                node.awaitHandle(0),
                target,
                LogConfig.DEFAULT,
                node.host,
                new ReplicationQuota(new Windows(1, 1), () -> 0),
                new AtomicBoolean(),
                moved::complete)));
    assertTrue(moved.get(60, TimeUnit.SECONDS));
  }
}
