package milena.it;

import static milena.it.TieredTopic.bytes;
import static milena.it.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.Test;

/** What clients see of a tiered topic, and what becomes of its segments in the store. */
public class TieredTopicsIT extends OnEachStore {
  private static final List<Integer> NODE = List.of(1);

  @Test
  public void settingsThatDontFitTieringAreRefused() throws Exception {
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
        Refusal.of(
            InvalidConfigurationException.class,
            cluster.admin().createTopics(List.of(topic), options).all());
        Refusal.of(
            InvalidConfigurationException.class,
            cluster.alter(tiered.resource(), validateOnly, wrong));
      }
    }
  }

  @Test
  public void aDefaultThatKeepsMoreOnDiskThanInAllIsRefused() {
    ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    Refusal.of(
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
    Refusal.of(
        InvalidConfigurationException.class,
        cluster.alter(topic.resource(), false, "remote.storage.enable", false));
    topic.set("remote.storage.enable", false, "remote.log.delete.on.disable", true);
    topic.awaitOffset(OffsetSpec.earliest(), localStart);
    topic.awaitStored();
    assertEquals(offsets(localStart, 250), topic.read());
  }
}
