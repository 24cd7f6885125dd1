package milena.it.tier;

import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.testing.FaultProxy;
import milena.testing.FaultProxy.Fault;
import milena.testing.FaultProxy.Request;
import milena.testing.Slow;
import milena.testing.WireClient;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/**
 * Remote storage fails while it holds the only copy of some records. Their consumers wait, and are
 * never reset.
 */
@Category(Slow.class)
public class ReadFaultsIT extends BehindFaultProxy {
  private final List<KafkaConsumer<String, String>> consumers = new ArrayList<>();

  @After
  public void closeConsumers() {
    consumers.forEach(KafkaConsumer::close);
  }

  @Test
  public void whileTheStoreIsAwayReadersWaitAndNothingUncopiedLeavesTheDisk() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    awaitHealth();
    proxy.reject();
    topic.set("local.retention.bytes", 1);
    topic.write(250, 450);
    KafkaConsumer<String, String> consumer = consumerOf(topic);
    waits(consumer, () -> !log.containing("accepts no connections").isEmpty());
    awaitTold("accepts no connections");
    waits(consumer, () -> metric(1, "copyerrors_total", topic) > 2);
    assertEquals("an upload that can't be read back stays on disk", 100, topic.firstOnDisk(1));
    assertEquals(0, topic.offset(OffsetSpec.earliest()));
    assertTrue(metric(1, "copylagsegments", topic) >= 2);

    proxy.heal();
    assertEquals(offsets(0, 450), topic.checked(Read.exactly(450, consumer)));
    Await.until("the disk is relieved", () -> topic.firstOnDisk(1) >= 400);
  }

  @Test
  public void spoiledReadsGiveNoRecordAndNoErrorUntilTheyWork() throws Exception {
    awaitHealth();
    Map<Fault, TieredTopic> topics = new EnumMap<>(Fault.class);
    Map<Fault, KafkaConsumer<String, String>> readers = new EnumMap<>(Fault.class);
    for (Fault fault :
        List.of(Fault.RESET, Fault.UNAVAILABLE, Fault.DENIED, Fault.MISSING, Fault.HALF)) {
      TieredTopic topic = TieredTopic.moved(cluster, 1);
      // A cut range of records must fail, too, and not only the trailer before it.
      boolean cuts = fault == Fault.RESET || fault == Fault.HALF;
      proxy.spoil(fault, cuts ? recordsOf(topic) : it -> it.isRead() && it.isOf(topic.name()));
      topics.put(fault, topic);
      readers.put(fault, consumerOf(topic));
    }
    waits(readers.get(Fault.MISSING), () -> !log.containing("it has no object").isEmpty());
    String line = awaitTold("it has no object");
    assertTrue(line, line.contains("/" + topics.get(Fault.MISSING).name() + "."));
    assertTrue(line, line.contains("put it back, or delete its records"));
    assertTrue(line, line.endsWith("Consumers of old records wait."));
    for (Fault fault : topics.keySet()) {
      waits(readers.get(fault), () -> metric(1, "fetcherrors_total", topics.get(fault)) > 0);
    }

    proxy.heal();
    topics.forEach(
        (fault, topic) ->
            assertEquals(offsets(0, 250), topic.checked(Read.exactly(250, readers.get(fault)))));
    awaitHealth();
  }

  @Test
  public void aSlowStoreHoldsUpNoOtherPartitionAndIsAskedOnce() throws Exception {
    TieredTopic stored = TieredTopic.moved(cluster, 1);
    TieredTopic local = TieredTopic.empty(cluster, List.of(1));
    int duringUpload = proxy.requests().size();
    FaultProxy.Rule held = proxy.spoil(Fault.LATE, recordsOf(stored));
    KafkaConsumer<String, String> consumer = consumerOf(stored, local);
    waits(consumer, () -> held.hits() > 0);
    local.write(0, 50);
    assertEquals(offsets(0, 50), local.checked(Read.exactly(50, consumer)));
    held.close();
    assertEquals(offsets(0, 250), stored.checked(Read.exactly(250, consumer)));
    assertEquals(1, proxy.requests().stream().skip(duringUpload).filter(recordsOf(stored)).count());

    TieredTopic trickling = TieredTopic.moved(cluster, 1);
    FaultProxy.Rule slow = proxy.spoil(Fault.SLOW, recordsOf(trickling));
    assertEquals(offsets(0, 250), trickling.read());
    assertEquals(1, slow.hits());
  }

  @Test
  public void aSearchByTimeEndsAtItsLimitWhileTheStoreHangs() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    proxy.spoil(Fault.SILENT, it -> it.isRead() && it.isOf(topic.name()));
    ListOffsetsTopic requested =
        new ListOffsetsTopic()
            .setName(topic.name())
            .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(topic.timeOf(42))));
    ListOffsetsRequestData search =
        new ListOffsetsRequestData()
            .setReplicaId(-1)
            .setTimeoutMs(1000)
            .setTopics(List.of(requested));
    int port = Integer.parseInt(cluster.bootstrapServers().split(":")[1]);
    try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", port))) {
      ListOffsetsResponseData response = client.call(ListOffsetsResponseData.class, search, 10);
      short error = response.topics().get(0).partitions().get(0).errorCode();
      assertEquals(Errors.REQUEST_TIMED_OUT, Errors.forCode(error));
    }
    proxy.heal();
    assertEquals(42, topic.offset(OffsetSpec.forTimestamp(topic.timeOf(42))));
  }

  @Test
  public void anEmptyBucketMovesNoLogStartAndDeletesNothing() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 2);
    cluster.kill(2);
    List<String> objects = objectsOf(topic);
    cluster.start(2, settings("wrong"));
    String line = awaitTold("Node 2 can't use remote storage s3://wrong");
    assertTrue(line, line.contains("it isn't this cluster's remote storage"));
    KafkaConsumer<String, String> consumer = consumerOf(topic);
    topic.set("retention.bytes", 1);
    topic.write(250, 350);
    assertEquals(0, consumer.poll(Duration.ofSeconds(1)).count());
    assertEquals(0, topic.offset(OffsetSpec.earliest()));
    assertEquals(100, topic.firstOnDisk(2));
    List<String> warnings = new ArrayList<>(log.containing("s3://wrong"));
    warnings.removeIf(each -> each.contains("can't upload its addresses")); // a problem of its own
    assertEquals(List.of(line), warnings);
    assertEquals(objects, objectsOf(topic));
    assertEquals(List.of(), server.keys("wrong"));
    topic.set("retention.bytes", -1);

    cluster.kill(2);
    cluster.start(2);
    assertEquals(offsets(0, 350), topic.checked(Read.exactly(350, consumer)));
  }

  @Test
  public void listsThatLackObjectsAreAGapUntilTheyShowThemOrTheRecordsAreDeleted()
      throws Exception {
    TieredTopic late = TieredTopic.moved(cluster, 1, 2);
    TieredTopic lost = TieredTopic.moved(cluster, 1, 2);
    late.keepOnDisk(40, 200);
    FaultProxy.Rule lag =
        proxy.spoil(Fault.WITHOUT_NEWEST, it -> it.isList() && it.isOf(late.name()));
    proxy.spoil(Fault.EMPTY_LIST, it -> it.isList() && it.isOf(lost.name()));
    late.place(2, 1);
    awaitTold("lacks offsets 100 to 199 of " + late.partition);
    lost.place(2, 1);
    Await.until("both have a gap", () -> page(2, "/api/cluster").contains("1 more partition"));
    KafkaConsumer<String, String> consumer = consumerOf(late);
    assertEquals(offsets(0, 100), late.checked(Read.exactly(100, consumer)));
    assertEquals(0, lost.offset(OffsetSpec.earliest()));

    lag.close();
    cluster
        .admin()
        .deleteRecords(Map.of(lost.partition, RecordsToDelete.beforeOffset(100)))
        .all()
        .get();
    assertEquals(offsets(100, 250), lost.read());
    assertEquals(offsets(100, 250), late.checked(Read.exactly(150, consumer)));
    awaitHealth();
  }

  /** It reads from offset 0, and throws where it would be reset. */
  private KafkaConsumer<String, String> consumerOf(TieredTopic... topics) {
    KafkaConsumer<String, String> consumer = topics[0].consumer();
    consumers.add(consumer);
    List<TopicPartition> partitions = Stream.of(topics).map(topic -> topic.partition).toList();
    consumer.assign(partitions);
    partitions.forEach(partition -> consumer.seek(partition, 0));
    return consumer;
  }

  private static void waits(KafkaConsumer<String, String> consumer, Callable<Boolean> until) {
    Await.until(
        "the consumer has waited for long enough",
        () -> {
          assertEquals(0, consumer.poll(Duration.ofMillis(50)).count());
          return until.call();
        });
  }

  /** Reads of batches. That of a trailer has a range without an end. */
  private static Predicate<Request> recordsOf(TieredTopic topic) {
    return it -> it.isRead() && it.isOf(topic.name()) && !it.range().endsWith("-");
  }
}
