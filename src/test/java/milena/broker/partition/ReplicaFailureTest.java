package milena.broker.partition;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.PartitionReplica.Tick;
import milena.broker.partition.Replicas.Response;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.disk.BootMark;
import milena.record.AppendOrigin;
import milena.testing.Prerequisite;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** Tests how a replica handles disk failures and unexpected errors. */
public class ReplicaFailureTest extends ReplicaFixture {
  @Test
  public void aFailingDiskTakesItsReplicasOffline() throws IOException {
    Prerequisite.require("/dev/full", Files.exists(Path.of("/dev/full")));
    BootMark.replace(node.directory.path());
    LogConfig small = TestSettings.topic(Map.of("internal.segment.bytes", 1024));
    ActorRef<Command> leader = node.leader(0, small);
    ActorRef<Command> neighbour = node.leader(1, small);
    node.append(leader, 1, node.batch("x".repeat(900))).await();
    // The next segment is on a device that is always full.
    Files.createSymbolicLink(
        node.directory.path().resolve("t-0/00000000000000000001.log"), Path.of("/dev/full"));
    Response response = node.append(leader, 1, node.batch("x".repeat(900)));
    assertEquals(Errors.KAFKA_STORAGE_ERROR, response.await().error());
    assertEquals(List.of("released", "completed"), response.calls());
    assertEquals(
        Errors.KAFKA_STORAGE_ERROR, node.append(leader, 1, node.batch("y")).await().error());
    assertTrue(node.view(0).offline());
    assertFalse(node.view(0).leading());
    assertEquals(List.of(node.directory), node.failed);
    assertEquals(BootMark.Found.NONE, BootMark.find(node.directory.path()));
    neighbour.tell(PartitionReplica.Tick.DIRECTORY_FAILED);
    assertEquals(
        Errors.KAFKA_STORAGE_ERROR, node.append(neighbour, 1, node.batch("y")).await().error());
    assertEquals(List.of(node.directory), node.failed);
  }

  @Test
  public void aReplicaWhoseLogCanNotBeOpenedIsOfflineButRegistered() throws IOException {
    node.files.erase(node.directory.path());
    Files.writeString(node.directory.path(), "where the directory should be");
    ActorRef<Command> replica = node.spawn(0);
    replica.tell(
        new PartitionReplica.BecomeReplica(
            "t",
            Replicas.image(0, 0, Replicas.SELF, Replicas.SELF),
            DEFAULT,
            node.directory,
            false));
    assertTrue(node.awaitHandle(0).isOffline());
    assertEquals(
        Errors.KAFKA_STORAGE_ERROR, node.append(replica, 1, node.batch("a")).await().error());
    assertEquals(List.of(node.directory), node.failed);

    ActorRef<Command> neighbour = node.spawn(1);
    neighbour.tell(
        new PartitionReplica.BecomeReplica(
            "t",
            Replicas.image(0, 0, Replicas.SELF, Replicas.SELF),
            DEFAULT,
            node.directory,
            false));
    assertTrue("The replica came after the failure", node.awaitHandle(1).isOffline());
    assertFalse(node.stop(neighbour, true).safe());
    assertFalse(node.stop(replica, true).safe());
  }

  @Test
  public void aFailingListenerAffectsNoOtherAppend() throws IOException {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    Response broken =
        new Response() {
          @Override
          public void completed(AppendResult completed) {
            super.completed(completed);
            throw new IllegalStateException("a listener that fails, on purpose");
          }
        };
    leader.tell(
        new PartitionReplica.Append(
            node.batch("a"), (short) 1, AppendOrigin.CLIENT, -1, 0, broken));
    assertEquals(1, node.append(leader, 1, node.batch("b")).await().baseOffset());
    assertEquals(List.of("released", "completed"), broken.calls());
  }

  @Test
  public void anUnexpectedErrorLosesNoAcknowledgedRecords() throws IOException {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.append(leader, 1, node.batch("a")).await();
    leader.tell(new Reconfigure(null));
    AppendResult next;
    do { // appends are refused until the log is open again
      next = node.append(leader, 1, node.batch("b")).await();
    } while (next.error() == Errors.NOT_LEADER_OR_FOLLOWER);
    assertEquals(Errors.NONE, next.error());
    assertEquals(List.of("a", "b"), values(node.view(0), 0));
  }

  @Test
  public void settingsThatChangeWhileTheLogIsClosedCountWhenItOpens() {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.failByItself(leader);
    leader.tell(new Reconfigure(TestSettings.topic(Map.of("max.message.bytes", 100))));
    leader.tell(Tick.REOPEN);
    assertEquals(
        Errors.MESSAGE_TOO_LARGE,
        node.append(leader, 1, node.batch("x".repeat(200))).await().error());
  }

  @Test
  public void aReplicaThatKeepsFailingGoesOffline() throws IOException {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.append(leader, 1, node.batch("a")).await();
    node.failByItself(leader);
    leader.tell(become(Replicas.image(1, 1, Replicas.SELF, Replicas.SELF), DEFAULT));
    assertEquals(
        "nor does news from the controller wake it",
        Errors.KAFKA_STORAGE_ERROR,
        node.append(leader, 1, node.batch("b")).await().error());
    assertEquals("the directory is online", List.of(), node.failed);
    leader.tell(PartitionReplica.Tick.REOPEN);
    assertEquals(Errors.NONE, node.append(leader, 1, node.batch("c")).await().error());
    assertEquals("a", values(node.view(0), 0).get(0));
  }
}
