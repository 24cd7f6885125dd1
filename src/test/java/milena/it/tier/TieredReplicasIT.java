package milena.it.tier;

import static milena.it.tier.TieredTopic.bytes;
import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Before;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/** A tiered topic loses nothing when its leader changes, or its replicas come and go. */
@Category(Slow.class)
public class TieredReplicasIT extends OnEachStore {
  private static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final String COPY_RATE = "remote.log.manager.copy.max.bytes.per.second";

  @Before
  public void startSecondNode() throws Exception {
    if (!cluster.isServing(2)) {
      cluster.start(2);
    }
  }

  @Test
  public void aNewLeaderGoesOnWhereOneWasKilledThatCopied() throws Exception {
    Integer[] closed = IntStream.range(0, 29).mapToObj(i -> i * 10).toArray(Integer[]::new);
    cluster.alter(BROKERS, false, COPY_RATE, bytes(10)).get();
    TieredTopic topic =
        TieredTopic.empty(cluster, List.of(2, 1), "internal.segment.bytes", bytes(10));
    topic.write(0, 300);
    Await.until("the leader has begun", () -> !topic.stored().isEmpty());
    cluster.kill(2);
    cluster.alter(BROKERS, false, COPY_RATE, Long.MAX_VALUE).get();
    topic.awaitStored(closed);
    topic.keepOnDisk(10, 290);
    assertEquals(offsets(0, 300), topic.read());
  }

  /** The new limit is the first that the leader sees, while it doesn't know the store yet. */
  @Test
  public void aNewLeaderCountsSegmentsOnceThatAreInBothPlaces() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(2));
    topic.write(0, 401);
    topic.awaitStored(0, 100, 200, 300);
    topic.keepOnDisk(201, 200);
    cluster.kill(2);
    topic.set("retention.bytes", bytes(300));
    cluster.start(2);
    topic.awaitStored(100, 200, 300);
    cluster.awaitUpkeep(2);
    assertEquals(List.of(100, 200, 300), topic.stored());
    assertEquals(offsets(100, 401), topic.read());
  }

  @Test
  public void aConsumerInTheStoresPartGoesOnWithTheNextLeader() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 2, 1);
    try (var consumer = topic.consumer("max.partition.fetch.bytes", 1)) {
      consumer.assign(List.of(topic.partition));
      consumer.seek(topic.partition, 0);
      List<ConsumerRecord<String, String>> records = new ArrayList<>(Read.exactly(30, consumer));
      topic.place(1, 2);
      records.addAll(Read.exactly(220, consumer));
      assertEquals(offsets(0, 250), topic.checked(records));
    }
  }

  @Test
  public void aNewReplicaCopiesOnlyTheLocalPartAndKnowsOlderProducers() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(1), "internal.segment.bytes", bytes(2));
    try (var old = topic.producer()) {
      topic.write(old, 0, 3);
      topic.write(3, 104);
      topic.keepOnDisk(4, 100);
      ProducerState before = producers(topic).get(0);
      topic.place(2, 1);
      assertEquals(100, topic.firstOnDisk(2));
      assertEquals(before, producers(topic).get(0));
      topic.write(old, 104, 105);
      assertEquals(before.producerEpoch(), producers(topic).get(0).producerEpoch());
      assertEquals(3, producers(topic).get(0).lastSequence());
    }
    assertEquals(offsets(0, 105), topic.read());
  }

  /** Those that the leader knows, the one with the fewest records first. */
  private static List<ProducerState> producers(TieredTopic topic) throws Exception {
    var described = cluster.admin().describeProducers(List.of(topic.partition));
    return described.partitionResult(topic.partition).get().activeProducers().stream()
        .sorted(Comparator.comparing(ProducerState::lastSequence))
        .toList();
  }

  @Test
  public void aNewReplicaSkipsAllThatIsCopiedIfItIsToldTo() throws Exception {
    String skip = "follower.fetch.last.tiered.offset.enable";
    for (boolean skips : List.of(true, false)) {
      cluster.alter(BROKERS, false, skip, skips).get();
      TieredTopic topic = TieredTopic.moved(cluster, 1);
      topic.place(2, 1);
      assertEquals(skips ? 200 : 100, topic.firstOnDisk(2));
      assertEquals(offsets(0, 250), topic.read());
    }
  }

  @Test
  public void aFollowerBelowTheLeadersLocalStartRestartsThere() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(1, 2));
    topic.write(0, 150);
    cluster.kill(2);
    topic.write(150, 450);
    topic.keepOnDisk(150, 300);
    cluster.start(2);
    topic.place(2, 1);
    assertEquals(300, topic.firstOnDisk(2));
    topic.awaitOffset(OffsetSpec.earliest(), 0);
    assertEquals(offsets(0, 450), topic.read());
  }

  @Test
  public void lostCheckpointsCostNoRecordOfTheStore() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 2);
    cluster.kill(2);
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(cluster.directory(2), "*-checkpoint")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    cluster.start(2);
    topic.awaitOffset(OffsetSpec.earliest(), 0);
    assertTrue(topic.offset(OffsetSpec.latest()) >= 100);
    assertEquals(offsets(0, 250), topic.read());
  }
}
