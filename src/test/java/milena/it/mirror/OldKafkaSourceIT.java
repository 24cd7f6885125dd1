package milena.it.mirror;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Mirrors Apache Kafka 2.4, which has no topic ids and only old versions of each API. */
@Category(Slow.class)
public class OldKafkaSourceIT extends JUnitSuite {
  @ClassRule public static final MirrorClusters CLUSTERS = new MirrorClusters();

  private static MirrorSide from;
  private static MirrorSide to;

  @BeforeClass
  public static void startClusters() throws IOException {
    TestBroker kafka =
        CLUSTERS.process(TestBroker.Kind.APACHE_KAFKA_2_4, Map.of("log.cleaner.backoff.ms", "100"));
    from = CLUSTERS.side(kafka.bootstrapServers());
    to = CLUSTERS.side(CLUSTERS.milena(MilenaCluster.builder().nodes(1)).bootstrapServers());
  }

  @Test
  public void everyCodecAndTimestampTypeIsCopied() throws Exception {
    TopicPartition created = from.createTopic("codecs-created", 1, Map.of());
    TopicPartition appended =
        from.createTopic("codecs-appended", 1, Map.of("message.timestamp.type", "LogAppendTime"));
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      from.produce(created, 0, 50, "compression.type", codec);
      from.produce(appended, 0, 50, "compression.type", codec);
    }
    CLUSTERS.startMirror("codecs", from, to);
    to.awaitSameAs(from, created, appended);
  }

  @Test
  public void gapsAndLogStartOffsetsAreKept() throws Exception {
    TopicPartition inBatch = from.createTopic("gaps-deleted", 2, Map.of());
    TopicPartition emptied = new TopicPartition(inBatch.topic(), 1);
    from.produce(inBatch, 0, 100, "linger.ms", 100);
    from.produce(emptied, 0, 100);
    from.admin()
        .deleteRecords(
            Map.of(
                inBatch,
                RecordsToDelete.beforeOffset(37),
                emptied,
                RecordsToDelete.beforeOffset(100)))
        .all()
        .get();

    TopicPartition compacted =
        from.createTopic(
            "gaps-compacted",
            1,
            Map.of(
                "cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
    from.produce(compacted, 0, 20);
    from.produce(compacted, 5, 15);
    from.produce(compacted, 20, 21);
    Await.until("the source has compacted", () -> from.records(compacted).size() == 21);

    CLUSTERS.startMirror("gaps", from, to);
    to.awaitSameAs(from, inBatch, emptied, compacted);
  }

  @Test
  public void onlyCommittedTransactionsAreCopied() throws Exception {
    TopicPartition at = from.createTopic("payments", 1, Map.of());
    CLUSTERS.startMirror("payments", from, to);
    try (var committing = from.producer("transactional.id", "committing");
        var aborting = from.producer("transactional.id", "aborting")) {
      committing.initTransactions();
      aborting.initTransactions();
      for (int i = 0; i < 10; i++) {
        aborting.beginTransaction();
        aborting.send(new ProducerRecord<>("payments", "aborted")).get();
        committing.beginTransaction();
        committing.send(new ProducerRecord<>("payments", "committed")).get();
        committing.commitTransaction();
        aborting.abortTransaction();
      }
    }
    to.awaitEnd(at, 40);
    to.awaitSameAs(from, at);
    try (var consumer = to.consumer("isolation.level", "read_uncommitted")) {
      assertEquals(Collections.nCopies(10, "committed"), Read.values(Read.all(consumer, at)));
    }
  }

  @Test
  public void aRecreatedTopicStopsItsMirrorAndChangesNoSetting() throws Exception {
    TopicPartition at = from.createTopic("again", 1, Map.of());
    from.produce(at, 0, 20);
    CLUSTERS.startMirror("again", from, to);
    to.awaitEnd(at, 20);
    List<String> copied = to.records(at);
    var change = new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "again");
    from.admin().incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
    Await.until("the retention follows", () -> to.setting("again", "retention.ms").equals("-1"));

    from.admin().deleteTopics(List.of("again")).all().get();
    Await.until(
        "the mirror waits", () -> to.mirror("describe", "again").output().contains("waiting"));
    // ZooKeeper forgets a topic some time after the brokers do.
    List<NewTopic> again =
        List.of(new NewTopic("again", 1, (short) 1).configs(Map.of("cleanup.policy", "compact")));
    Await.until(
        "the name is free",
        () ->
            from.admin()
                .createTopics(again)
                .all()
                .toCompletionStage()
                .handle((done, failure) -> failure == null)
                .toCompletableFuture()
                .get());
    from.awaitEnd(at, 0);
    to.awaitDescribed("again", "settings of again are not copied");
    from.produce(at, 100, 150);

    Await.until(
        "the mirror stops", () -> to.mirror("describe", "again").output().contains("stopped"));
    assertEquals(copied, to.records(at));
    assertEquals("delete", to.setting("again", "cleanup.policy"));
  }

  @Test
  public void groupsContinueAtTheirLastCommit() throws Exception {
    MirroredGroupsIT.moveGroups(CLUSTERS, from, to, List.of("classic", "classic"));
    TopicPartition at = new TopicPartition("bills", 0);
    from.commit("third", at, 5);
    Await.until(
        "several groups are copied in the background", () -> to.committed("third", at) == 5);
  }
}
