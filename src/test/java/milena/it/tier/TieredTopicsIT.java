package milena.it.tier;

import static milena.it.tier.TieredTopic.bytes;
import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import milena.it.fixture.Rejection;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.streams.ConsumerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.Assume;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/** These tests check how clients see a tiered topic, and the life cycle of its remote segments. */
@Category(Slow.class)
public class TieredTopicsIT extends OnEachStore {
  private static final List<Integer> NODE = List.of(1);

  @Test
  public void settingsThatDontFitTieringAreRejected() throws Exception {
    TieredTopic tiered = TieredTopic.empty(cluster, NODE);
    for (Object[] wrong :
        new Object[][] {
          {"cleanup.policy", "compact"},
          {"retention.ms", 1000, "local.retention.ms", 2000},
          {"retention.ms", 1000, "local.retention.ms", -1},
          {"retention.bytes", 1000, "local.retention.bytes", 2000},
          {"local.retention.ms", 1000, "remote.copy.lag.ms", 2000},
          {"local.retention.ms", 1000, "remote.log.copy.disable", true}
        }) {
      NewTopic topic = new NewTopic("refused", 1, (short) 1).configs(TieredCluster.pairs(wrong));
      topic.configs().put("remote.storage.enable", "true");
      for (boolean validateOnly : List.of(true, false)) {
        CreateTopicsOptions options = new CreateTopicsOptions().validateOnly(validateOnly);
        Rejection.of(
            InvalidConfigurationException.class,
            cluster.admin().createTopics(List.of(topic), options).all());
        Rejection.of(
            InvalidConfigurationException.class,
            cluster.alter(tiered.resource(), validateOnly, wrong));
      }
    }
  }

  @Test
  public void aDefaultThatKeepsMoreOnDiskThanInAllIsRejected() {
    ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    Rejection.of(
        InvalidRequestException.class,
        cluster.alter(brokers, false, "log.retention.ms", 1000, "log.local.retention.ms", 2000));
  }

  @Test
  public void aSegmentWithAnOpenTransactionIsCopiedWhenThatEnds() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, NODE);
    topic.write(0, 150);
    try (var producer = topic.producer("transactional.id", topic.name())) {
      producer.initTransactions();
      producer.beginTransaction();
      topic.write(producer, 150, 250);
      topic.awaitStored(0);
      cluster.awaitUpkeep(1);
      assertEquals(List.of(0), topic.stored());
      producer.commitTransaction();
    }
    topic.awaitStored(0, 100);
  }

  @Test
  public void aSegmentIsCopiedWhenItsLagIsOver() throws Exception {
    TieredTopic topic =
        TieredTopic.empty(
            cluster, NODE, "remote.copy.lag.ms", 86_400_000, "remote.copy.lag.bytes", bytes(150));
    topic.write(0, 250);
    topic.awaitStored(0);
    cluster.awaitUpkeep(1);
    assertEquals(List.of(0), topic.stored());
    topic.set("remote.copy.lag.ms", 1000);
    topic.awaitStored(0, 100);
  }

  @Test
  public void offsetsTellWhatLiesWhere() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    assertEquals(0, topic.offset(OffsetSpec.earliest()));
    assertEquals(100, topic.offset(OffsetSpec.earliestLocal()));
    assertEquals(199, topic.offset(OffsetSpec.latestTiered()));
    assertEquals(200, topic.offset(OffsetSpec.earliestPendingUpload()));
    assertEquals(250, topic.offset(OffsetSpec.latest()));
  }

  @Test
  public void aDescriptionShowsWhatIsOnlyInTheStoreAndWhatIsNotCopied() throws Exception {
    String topic = TieredTopic.moved(cluster, 1).name();
    StockTool shown =
        ToolProcess.milena("", "topics", "describe", topic, "-b", cluster.bootstrapServers());
    assertTrue(
        shown.output(),
        shown.lines().stream().anyMatch(row -> row.matches(".*L +100 +50 +0 +250 .*B")));
  }

  @Test
  public void aSearchByTimeFindsRecordsInTheStoreAndOnDisk() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    for (int offset : List.of(0, 42, 99, 100, 220)) {
      assertEquals(offset, topic.offset(OffsetSpec.forTimestamp(topic.timeOf(offset))));
    }
    assertEquals(-1, topic.offset(OffsetSpec.forTimestamp(topic.timeOf(250))));
  }

  @Test
  public void groupsOfBothProtocolsGetEachRecordOnceAndInOrder() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    for (String protocol : List.of("classic", "consumer")) {
      String group = BrokerRule.fresh(protocol);
      try (var consumer =
          topic.consumer(
              "group.id", group, "group.protocol", protocol, "auto.offset.reset", "earliest")) {
        consumer.subscribe(List.of(topic.name()));
        assertEquals(protocol, offsets(0, 250), topic.checked(Read.exactly(250, consumer)));
      }
    }
  }

  @Test
  public void aShareGroupGetsEachRecordOnce() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, topic.name());
    cluster.alter(group, false, "share.auto.offset.reset", "earliest").get();
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (var consumer =
        new KafkaShareConsumer<>(
            cluster.clientConfig("group.id", group.name(), "fetch.max.wait.ms", 50),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of(topic.name()));
      Await.until(
          "the group has all records",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            return records.size() >= 250;
          });
    }
    assertEquals(offsets(0, 250), topic.checked(records).stream().sorted().toList());
  }

  @Test
  public void aStreamGetsEachRecordOnceAndInOrder() throws Exception {
    Assume.assumeFalse(TestBroker.isApacheKafka());
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    var settings =
        ConsumerSettings.create(
                cluster.brokers(), new StringDeserializer(), new StringDeserializer())
            .withProperty("auto.offset.reset", "earliest");
    ActorSystem system = ActorSystem.create("reader");
    try {
      List<ConsumerRecord<String, String>> records =
          Consumer.plainSource(settings, Subscriptions.assignment(topic.partition))
              .take(250)
              .runWith(Sink.seq(), system)
              .toCompletableFuture()
              .get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
      assertEquals(offsets(0, 250), topic.checked(records));
    } finally {
      system.terminate();
    }
  }

  /** The transaction's marker lies two segments later, and only on disk. */
  @Test
  public void readersOfCommittedRecordsSkipAnAbortedTransactionInTheStore() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, NODE);
    topic.write(0, 50);
    try (var producer = topic.producer("transactional.id", topic.name())) {
      producer.initTransactions();
      producer.beginTransaction();
      topic.write(producer, 50, 220);
      producer.abortTransaction();
    }
    topic.awaitOffset(OffsetSpec.latest(), 221);
    topic.write(221, 250);
    topic.moveFirstSegment();
    List<Integer> committed =
        Stream.concat(offsets(0, 50).stream(), offsets(221, 250).stream()).toList();
    assertEquals(committed, topic.read("isolation.level", "read_committed"));
    assertEquals(
        committed,
        topic.read("isolation.level", "read_committed", "max.partition.fetch.bytes", 999));
    assertEquals(249, topic.read("isolation.level", "read_uncommitted").size());
  }

  @Test
  public void deletedRecordsLeaveTheStore() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    var upTo = Map.of(topic.partition, RecordsToDelete.beforeOffset(120));
    cluster.admin().deleteRecords(upTo).all().get();
    assertEquals(120, topic.offset(OffsetSpec.earliest()));
    topic.awaitStored(100);
    assertEquals(offsets(120, 250), topic.read());
  }

  @Test
  public void aTopicHasNoRecordsOfAnEarlierOneWithItsName() throws Exception {
    TieredTopic earlier = TieredTopic.moved(cluster, 1);
    assertEquals(offsets(0, 250), earlier.read());
    cluster.admin().deleteTopics(List.of(earlier.name())).all().get();
    TieredTopic topic = new TieredTopic(cluster, earlier.name(), NODE);
    topic.write(0, 250);
    topic.moveFirstSegment();
    assertEquals(offsets(0, 250), topic.read());
  }

  @Test
  public void withoutNewCopiesTheOldOnesAreReadAndExpire() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    topic.set("remote.log.copy.disable", true);
    cluster.awaitUpkeep(1);
    topic.write(250, 450);
    cluster.awaitUpkeep(1);
    assertEquals(List.of(0, 100), topic.stored());
    assertEquals(offsets(0, 450), topic.read());
    topic.set("retention.bytes", bytes(350));
    topic.awaitStored(100);
    topic.awaitOffset(OffsetSpec.earliest(), 100);
  }

  @Test
  public void switchingOffNeedsConsentAndEmptiesTheStore() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    int localStart = topic.offset(OffsetSpec.earliestLocal());
    Rejection.of(
        InvalidConfigurationException.class,
        cluster.alter(topic.resource(), false, "remote.storage.enable", false));
    topic.set("remote.storage.enable", false, "remote.log.delete.on.disable", true);
    topic.awaitOffset(OffsetSpec.earliest(), localStart);
    topic.awaitStored();
    assertEquals(offsets(localStart, 250), topic.read());
  }
}
