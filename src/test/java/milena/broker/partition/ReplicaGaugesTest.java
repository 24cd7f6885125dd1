package milena.broker.partition;

import static org.junit.Assert.assertEquals;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.PartitionReplica.Command;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.kafka.api.ImageBox;
import milena.metadata.EffectiveSettings;
import milena.record.RecordBatch;
import milena.replication.FollowerState;
import milena.testing.CombinedNode;
import milena.testing.ShownMetrics;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What Prometheus sees of a broker's replicas. */
public class ReplicaGaugesTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Replicas node;

  @Before
  public void start() throws IOException {
    node = new Replicas(folder.getRoot().toPath());
  }

  @After
  public void end() throws IOException {
    node.close();
  }

  @Test
  public void rejectedBatchesAreCountedByTheirFlaw() {
    ActorRef<Command> leader =
        node.leader(0, TestSettings.topic(Map.of("cleanup.policy", "compact")));
    ByteBuffer old = node.batch("a");
    old.put(RecordBatch.MAGIC, (byte) 1);
    ByteBuffer misplaced = node.batch("a");
    misplaced.putLong(RecordBatch.BASE_OFFSET, 7);
    for (ByteBuffer batch : new ByteBuffer[] {old, misplaced, misplaced, node.batch("no key")}) {
      Errors error = node.append(leader, 1, batch.duplicate()).await().error();
      assertEquals(Errors.INVALID_RECORD, error);
    }
    Map<String, Double> shown = ShownMetrics.by(node.host.counters());
    String prefix = "kafka_server_brokertopicmetrics_";
    assertEquals(1, shown.get(prefix + "invalidmagicnumberrecords_total"), 0);
    assertEquals(2, shown.get(prefix + "invalidoffsetorsequencerecords_total"), 0);
    assertEquals(1, shown.get(prefix + "nokeycompactedtopicrecords_total"), 0);
  }

  @Test
  public void aPartitionShowsItsLog() {
    ActorRef<Command> leader =
        node.leader(0, TestSettings.topic(Map.of("internal.segment.bytes", 1024)));
    for (int i = 0; i < 4; i++) {
      node.append(leader, 1, node.batch("x".repeat(400))).await();
    }
    Map<String, Double> shown = shown();
    String partition = "{topic=\"t\",partition=\"0\"}";
    assertEquals(2, shown.get("kafka_log_log_numlogsegments" + partition), 0);
    assertEquals(0, shown.get("kafka_log_log_logstartoffset" + partition), 0);
    assertEquals(4, shown.get("kafka_log_log_logendoffset" + partition), 0);
    assertEquals(1, shown.get("kafka_server_replicamanager_partitioncount"), 0);
  }

  @Test
  public void aFollowerShowsHowManyRecordsItLacks() {
    ActorRef<Command> follower = node.spawn(0);
    follower.tell(
        new PartitionReplica.BecomeReplica(
            "t", Replicas.image(0, 0, 2, 1, 2), LogConfig.DEFAULT, node.directory, false));
    var fetcher = node.kit.<FetcherCommand>createTestProbe();
    follower.tell(
        new PartitionReplica.Fetched(
            0,
            0,
            new FollowerState.Response(5, 0, null, false),
            node.batch("a", "b"),
            new ResponseMemory(() -> {}),
            fetcher.ref()::tell));
    assertEquals(2, fetcher.expectMessageClass(Position.class).offset());
    Map<String, Double> shown = shown();
    String labels = "{clientId=\"Replica\",topic=\"t\",partition=\"0\"}";
    assertEquals(3, shown.get("kafka_server_fetcherlagmetrics_consumerlag" + labels), 0);
    assertEquals(
        3, shown.get("kafka_server_replicafetchermanager_maxlag{clientId=\"Replica\"}"), 0);
  }

  private Map<String, Double> shown() {
    BrokerConfig config = CombinedNode.config();
    ImageBox images = new ImageBox();
    return ShownMetrics.by(
        new ReplicaGauges(
            node.host, images, new EffectiveSettings(config, images), config.transactions()));
  }
}
