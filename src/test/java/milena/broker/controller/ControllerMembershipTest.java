package milena.broker.controller;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import milena.broker.raft.MetadataLog;
import milena.metadata.FormatVersion;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.TopicEvent.TopicCreated;
import milena.testing.Slow;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/** The controller fences, rejects and readmits nodes according to their sessions and probes. */
public class ControllerMembershipTest extends ControllerFixture {
  @Test
  @Category(Slow.class)
  public void aBrokerWithMoreReplicasThanFitOneCommitDiesComesBackAndStops() {
    long epoch = withBroker();
    List<PartitionImage> wide =
        IntStream.range(0, 20_000)
            .mapToObj(
                i ->
                    new PartitionImage(
                        List.of(1, 2, 3, 4, 5, 6),
                        List.of(DIRECTORY, id(i, 2), id(i, 3), id(i, 4), id(i, 5), id(i, 6)),
                        List.of(1),
                        List.of(),
                        1,
                        0,
                        0))
            .toList();
    log.loseLeadership();
    log.lead(2);
    assertEquals(2L, (long) started.receiveMessage());
    log.append(
            2, log.image().lastSequence() + 1, List.of(new TopicCreated(new Uuid(1, 1), "t", wide)))
        .toCompletableFuture()
        .join();
    log.loseLeadership();
    log.lead(3); // recovers with the topic
    stepMs.set(SESSION.toMillis() / 4);
    awaitFence();
    assertEquals(0, led());
    stepMs.set(0);
    assertFalse(heartbeat(epoch, false).fenced());
    assertEquals(wide.size(), led());
    assertTrue(heartbeat(epoch, true).mayShutDown());
    assertEquals(0, led());
    List<List<MetadataEvent>> parts =
        log.commits().stream()
            .filter(commit -> commit.stream().anyMatch(PartitionChanged.class::isInstance))
            .toList();
    assertEquals("each change takes two commits", 6, parts.size());
    assertTrue(parts.stream().allMatch(MetadataLog::isOneCommit));
  }

  /** The broker's return was one commit, and the controller died before the next. */
  @Test
  public void aNewControllerElectsTheLeadersThatTheLastOneLeftOut() {
    withBroker();
    log.loseLeadership();
    PartitionImage waiting =
        new PartitionImage(
            List.of(1),
            List.of(DIRECTORY),
            List.of(1),
            List.of(),
            1,
            PartitionImage.NO_LEADER,
            0,
            0,
            Reassignment.NONE);
    log.lead(2);
    assertEquals(2L, (long) started.receiveMessage());
    log.append(
            2,
            log.image().lastSequence() + 1,
            List.of(new TopicCreated(new Uuid(1, 1), "t", List.of(waiting))))
        .toCompletableFuture()
        .join();
    log.loseLeadership();
    log.lead(3);
    await(now -> now.topic("t").partition(0).hasLeader());
  }

  /** In steps that the controller notices, since it takes a jump for a pause of its own. */
  private void passHalfASession() {
    for (int step = 0; step < 5; step++) {
      nowMs.addAndGet(SESSION.toMillis() / 10);
      announce(9, 90, 9);
    }
  }

  private long led() {
    return log.image().topic("t").partitions().stream().filter(PartitionImage::hasLeader).count();
  }

  private static Uuid id(int partition, int broker) {
    return new Uuid(partition, broker);
  }

  @Test
  public void aSecondMachineWithTheSameNodeIdIsRejectedAndTheFirstStays() {
    log.lead(1);
    assertTrue(announce(10, 1).ok());
    assertFalse(announce(11, 2).ok());
    passHalfASession();
    assertTrue(announce(10, 1).ok());
    assertEquals(Errors.DUPLICATE_BROKER_REGISTRATION, announce(11, 2).toError());
    assertEquals(10, log.image().membership().nodes().get(2).uid());
  }

  @Test
  public void aBrokerThatComesBackWithANewDiskNeedNotWaitForTheEndOfItsSession() {
    long epoch = withBroker();
    MemberNode run = new MemberNode(1, "host", 1, 10, false);
    ask(
        Controller.NodeAnnounced.class,
        replyTo ->
            new Controller.AnnounceNode(
                run, FormatVersion.LATEST, replyTo, 0, null, null, 0, null));
    heartbeat(epoch);
    Uuid newDisk = new Uuid(8, 8);
    assertEquals(
        Errors.DUPLICATE_BROKER_REGISTRATION,
        register(1, new Uuid(2, 2), newDisk).outcome().toError());
    ask(Controller.NodeEnded.class, replyTo -> new Controller.NodeEnds(1, 10, replyTo));
    MemberNode next = new MemberNode(1, "host", 2, 11, false);
    ask(
        Controller.NodeAnnounced.class,
        replyTo ->
            new Controller.AnnounceNode(
                next, FormatVersion.LATEST, replyTo, 0, null, null, 0, null));
    assertTrue(register(1, new Uuid(2, 2), newDisk).outcome().ok());
  }
}
