package milena.it.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.log.disk.LogFiles;
import milena.metadata.DeletedTopic;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A deleted topic comes back with its records, or the command says why it can't. */
@Category(Slow.class)
public class UndeleteIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private OperatedCluster cluster;

  @After
  public void stop() {
    cluster.close();
  }

  @Test
  public void recordsAndTheLogStartSurviveANamesakeAndACrash() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    cluster.deleteRecords("t", 1);
    Uuid id = cluster.admin.describeTopics(List.of("t")).allTopicNames().get().get("t").topicId();
    delete(1);
    cluster.create("t", List.of(1), Map.of());
    cluster.write("t", "other");
    delete(1);
    cluster.nodes.killNode(1);
    cluster.nodes.startNode(1);

    cluster.run("topics list --deleted").printed(id.toString());
    assertFails("topics undelete t", "--id");
    assertFails("topics purge t", "--id");
    cluster.run("topics undelete t --id " + id).succeeded();
    cluster.run("topics purge t").succeeded();

    assertContinues("b");
    Await.until("the namesake is erased", () -> cluster.deleted(1).isEmpty());
  }

  @Test
  public void theOnlyCompleteReplicaLeads() throws Exception {
    start(MilenaCluster.builder().nodes(1).brokers(2), 2, 3, 1);
    cluster.nodes.stopNode(3);
    cluster.write("t", "c");
    delete(2);
    cluster.nodes.startNode(3);
    Utils.delete(cluster.deleted(2).get(0).toFile());

    cluster.run("topics undelete t").succeeded();

    assertContinues("a", "b", "c");
  }

  @Test
  public void aBrokerThatWasOutOfSyncIsNotAwaited() throws Exception {
    start(MilenaCluster.builder().nodes(1).brokers(1), 2, 1);
    cluster.nodes.stopNode(2);
    delete(1);
    cluster.nodes.stopNode(1);
    cluster.nodes.startNode(1);

    cluster.run("topics undelete t").succeeded();

    assertEquals(List.of("a", "b"), cluster.readUpTo("t", "b"));
  }

  @Test
  public void undeletingAtOnceLosesNothing() throws Exception {
    start(MilenaCluster.builder().nodes(1).brokers(1), 2, 1);
    NewTopic undelete =
        new NewTopic("t", Optional.empty(), Optional.empty())
            .configs(Map.of(DeletedTopic.UNDELETE, ""));
    for (int i = 0; i < 20; i++) {
      cluster.admin.deleteTopics(List.of("t")).all().get();
      cluster.admin.createTopics(List.of(undelete)).all().get();
    }
    assertContinues("a", "b");
  }

  @Test
  public void missingFilesNeedConfirmationAndAreReported() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    delete(1);
    Utils.delete(cluster.deleted(1).get(0).toFile());
    assertFails("topics undelete t", "No running broker has all records of partitions [0]");
    cluster.run("topics undelete t --yes").succeeded();
    cluster.awaitHealth("Acknowledged records of t-0 may be lost");
  }

  @Test
  public void aTransactionThatEndedMeanwhileIsReported() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    try (var producer = cluster.producer(Map.of("transactional.id", "x"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", "aborted")).get();
      delete(1);
      producer.abortTransaction();
    }
    String abort = "transactions abort t --partition 0 --start-offset 2";
    assertFails("topics undelete t", abort);
    cluster.run(abort).succeeded();
  }

  @Test
  public void filesOfADeletionThatTheMetadataLacksBecomeAStray() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    delete(1);
    cluster.nodes.stopNode(1);
    LogFiles.writeTopicId(cluster.deleted(1).get(0), new Uuid(1, 2));
    cluster.nodes.startNode(1);
    cluster.awaitHealth("-stray");
  }

  @Test
  public void theFilesGoAfterTheGracePeriod() throws Exception {
    start(MilenaCluster.builder().nodes(1).config("milena.deleted.topics.ms", "1"), 1);
    delete(1);
    Await.until("the files are erased", () -> cluster.deleted(1).isEmpty());
    assertFails("topics undelete t", "No deleted topic named 't'");
  }

  private void start(MilenaCluster.Builder plan, Integer... replicas) throws Exception {
    cluster =
        new OperatedCluster(
            plan.config("auto.create.topics.enable", "false"), folder.getRoot().toPath());
    cluster.create("t", List.of(replicas), Map.of());
    cluster.write("t", "a", "b");
  }

  private void delete(int node) throws Exception {
    cluster.run("topics delete t").succeeded();
    Path directory = folder.getRoot().toPath().resolve(node + "/t-0");
    Await.until("the directory is renamed", () -> Files.notExists(directory));
  }

  private void assertFails(String command, String reason) {
    StockTool result = cluster.run(command);
    assertTrue(result.errors(), result.errors().contains(reason));
    assertEquals(1, result.exitCode());
  }

  private void assertContinues(String... values) throws Exception {
    cluster.write("t", "new");
    assertEquals(String.join(" ", values) + " new", String.join(" ", cluster.readUpTo("t", "new")));
    cluster.awaitHealth("All is well");
  }
}
