package milena.it.tier;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Milena takes over Apache Kafka's tiered topics, with the same plugins and settings. */
@Category(Slow.class)
public class MoveInTieredIT extends JUnitSuite {
  private static final TopicPartition WHOLE = new TopicPartition("tiered", 0);
  private static final TopicPartition CUT = new TopicPartition("tiered", 1);

  /** A segment has 15 records, and more than one mark. */
  private static final String PADDING = " ".repeat(100_000);

  private static final long FIRST_MS = System.currentTimeMillis() - 60_000;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final List<Long> committed = new ArrayList<>();
  private TestBroker broker;
  private Admin admin;
  private int written;

  @Test
  public void tieredTopicsAreReadCopiedAndExpiredAsBefore() throws Exception {
    Path root = folder.newFolder().toPath();
    Map<String, String> settings = new HashMap<>(TestStore.plugins(root));
    settings.put("remote.log.manager.task.interval.ms", "100");
    settings.put("log.retention.check.interval.ms", "100");
    settings.put("log.initial.task.delay.ms", "0");
    settings.put("transaction.state.log.num.partitions", "1");
    TestStore store = new TestStore(root, settings, () -> {});
    try (TestBroker started = TestBroker.start(TestBroker.Kind.APACHE_KAFKA, settings);
        Admin client = Admin.create(BrokerRule.config(started.bootstrapServers()))) {
      broker = started;
      admin = client;
      fillKafka();
      assertEquals(committed, read(WHOLE));
      broker.stop();
      Path indexCache = broker.logDir().resolve("remote-log-index-cache");
      assertTrue(Files.exists(indexCache));
      ToolProcess.milena("", "import", "--config", "" + broker.config()).printed("Done.");
      assertFalse(Files.exists(indexCache));

      broker.startAs(TestBroker.Kind.MILENA);
      assertTrue(offset(WHOLE, OffsetSpec.earliestLocal()) >= 60);
      assertEquals(committed, read(WHOLE));
      assertEquals(7, offset(CUT, OffsetSpec.earliest()));
      assertEquals(7, read(CUT).get(0).longValue());
      for (long offset : List.of(0, 13, 14, 31)) {
        assertEquals(offset, offset(WHOLE, OffsetSpec.forTimestamp(FIRST_MS + offset)));
      }

      try (var producer = producer()) {
        committed.addAll(write(producer, WHOLE, 40));
      }
      awaitOffset(WHOLE, OffsetSpec.earliestLocal(), 105);
      assertEquals(committed, read(WHOLE));

      var op = new AlterConfigOp(new ConfigEntry("retention.bytes", "1"), OpType.SET);
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, "tiered");
      admin.incrementalAlterConfigs(Map.of(topic, List.of(op))).all().get();
      Await.until("the store is empty", () -> store.segments("tiered").isEmpty());
      assertTrue(offset(WHOLE, OffsetSpec.earliest()) >= 105);
      broker.stop();
    }
  }

  /** Of two aborted transactions, one ends in a later segment of the store, and one on disk. */
  private void fillKafka() throws Exception {
    Map<String, String> settings =
        TieredCluster.pairs(
            "remote.storage.enable", true, "segment.bytes", 1_550_000, "local.retention.bytes", 1);
    admin.createTopics(List.of(new NewTopic("tiered", 2, (short) 1).configs(settings))).all().get();
    try (var plain = producer();
        var producer = producer("transactional.id", "t")) {
      producer.initTransactions();
      committed.addAll(write(plain, WHOLE, 5));
      for (int records : List.of(30, 5, 25)) {
        producer.beginTransaction();
        List<Long> offsets = write(producer, WHOLE, records);
        if (records == 5) {
          producer.commitTransaction();
          committed.addAll(offsets);
        } else {
          producer.abortTransaction();
        }
      }
      committed.addAll(write(plain, WHOLE, 2));
      write(plain, CUT, 35);
    }
    awaitOffset(WHOLE, OffsetSpec.earliestLocal(), 60);
    awaitOffset(CUT, OffsetSpec.earliestLocal(), 30);
    admin.deleteRecords(Map.of(CUT, RecordsToDelete.beforeOffset(7))).all().get();
  }

  private List<Long> write(KafkaProducer<String, String> producer, TopicPartition to, int count)
      throws Exception {
    List<Long> offsets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      var record =
          new ProducerRecord<>(to.topic(), to.partition(), FIRST_MS + written++, "k", PADDING);
      offsets.add(producer.send(record).get().offset());
    }
    return offsets;
  }

  private KafkaProducer<String, String> producer(Object... settings) {
    Properties config = BrokerRule.config(broker.bootstrapServers(), settings);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  /** The offsets of the committed records. */
  private List<Long> read(TopicPartition partition) {
    Properties config =
        BrokerRule.config(
            broker.bootstrapServers(),
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            50);
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      return Read.all(consumer, partition).stream().map(record -> record.offset()).toList();
    }
  }

  private long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
    return admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get().offset();
  }

  private void awaitOffset(TopicPartition partition, OffsetSpec spec, long least) {
    Await.until(partition + " has reached " + least, () -> offset(partition, spec) >= least);
  }
}
