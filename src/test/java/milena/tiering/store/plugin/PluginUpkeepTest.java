package milena.tiering.store.plugin;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.metadata.TopicEvent.TopicDeleted;
import milena.tiering.core.StoredSegment;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;
import org.junit.Test;

/** What the plugins are told of a partition's life, and what is deleted without its leader. */
public class PluginUpkeepTest extends PluginFixture {
  private static final Duration OFTEN = Duration.ofMillis(10);

  @Test
  public void thePlugInsStartAreToldAndStopInKafkasOrder() throws IOException {
    start(PATIENT, PATIENT);
    calls.await("leads");
    place(2, 1);
    calls.await("follows");
    place(2);
    calls.await("stop");
    store.close();
    assertEquals(
        List.of(
            "start Storage",
            "start Metadata",
            "broker ready",
            "leads",
            "follows",
            "stop",
            "close metadata",
            "close storage"),
        calls.take());
  }

  @Test
  public void aReplicaThatMovesAwayDeletesNothing() throws IOException {
    start(PATIENT, OFTEN);
    writeSegments(1);
    copy(0);
    calls.await("leads");
    place(2);
    calls.await("stop");
    assertEquals(1, storage.copies.size());
  }

  @Test
  public void afterTieringIsOffAPartitionStaysUntilItsSegmentsAreDeleted() throws IOException {
    start(PATIENT, OFTEN);
    writeSegments(1);
    StoredSegment stored = copy(0);
    setTiered(false);
    store.delete(PARTITION, stored);
    calls.await("stop");
    assertEquals(Map.of(), storage.copies);
  }

  @Test
  public void theLeaderOfADeletedTopicDeletesItsSegmentsAtOnce() throws IOException {
    start();
    writeSegments(2);
    copy(0);
    copy(1);
    apply(new TopicDeleted(PARTITION.topicId()));
    calls.await("stop");
    assertEquals(Map.of(), storage.copies);
    assertEquals(Map.of(), metadata.segments);
  }

  @Test
  public void aFollowerDeletesThemIfTheLeaderDoesNot() throws IOException {
    start(PATIENT, OFTEN);
    writeSegments(1);
    copy(0);
    place(2, 1);
    calls.await("follows");
    apply(new TopicDeleted(PARTITION.topicId()));
    calls.await("stop");
    assertEquals(Map.of(), storage.copies);
  }

  @Test
  public void theirDeletionGoesOnAfterAFailureAndARestart() throws IOException {
    start();
    writeSegments(2);
    copy(0);
    copy(1);
    calls.fail("delete", new RemoteStorageException("away"));
    apply(new TopicDeleted(PARTITION.topicId()));
    calls.await("delete");
    store.close();
    calls.faults.clear();
    start(PATIENT, OFTEN);
    calls.await("stop");
    assertEquals(Map.of(), storage.copies);
  }

  @Test
  public void whatHangsInAStartedStateIsDeletedOnceNoLeaderCanCountIt() throws IOException {
    start();
    writeSegments(3);
    StoredSegment first = copy(0);
    calls.fail("delete", new RemoteStorageException("away"));
    failsWith("away", () -> store.delete(PARTITION, first));
    calls.fail("copy", new RetriableRemoteStorageException("later"));
    failsWith("later", () -> copy(1));
    failsWith("later", () -> copy(2));
    log.raiseLogStart(2);
    calls.faults.clear();

    start(PATIENT, OFTEN);
    Await.until("two are deleted", () -> metadata.segments.size() == 1);
    assertEquals(2, metadata.segments.values().iterator().next().startOffset());
    assertEquals(1, storage.copies.size());
  }
}
