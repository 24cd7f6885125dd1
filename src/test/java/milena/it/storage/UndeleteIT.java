package milena.it.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.log.disk.LogFiles;
import milena.metadata.DeletedTopic;
import milena.testing.FileTrees;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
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
  private static final String SECRET = "4111-1111-1111-1111";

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
  public void transactionsThatEndedMeanwhileKeepTheirOutcomes() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    Uuid id = cluster.admin.describeTopics(List.of("t")).allTopicNames().get().get("t").topicId();
    try (var aborts = cluster.producer(Map.of("transactional.id", "x"));
        var commits = cluster.producer(Map.of("transactional.id", "y"))) {
      aborts.initTransactions();
      commits.initTransactions();
      begin(aborts, "aborted");
      begin(commits, "committed");
      delete(1);
      aborts.abortTransaction();
      cluster.create("t", List.of(1), Map.of());
      commits.commitTransaction();
      begin(aborts, "the producer does not wait for the deleted topic");
      aborts.commitTransaction();
    }
    cluster.run("topics delete t").succeeded();
    cluster.nodes.killNode(1);
    cluster.nodes.startNode(1);

    cluster.run("topics undelete t --id " + id).succeeded();
    try (var producer = cluster.producer(Map.of("transactional.id", "x"))) {
      producer.initTransactions();
      begin(producer, "next");
      producer.commitTransaction();
    }
    assertContinues("a", "b", "committed", "next");
  }

  private static void begin(Producer<String, String> producer, String value) throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("t", value)).get();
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
  public void noFileHasTheRecordsAfterTheGracePeriod() throws Exception {
    start(MilenaCluster.builder().nodes(1).config("milena.deleted.topics.ms", "1"), 1);
    journalSecrets();
    delete(1);
    Await.until(
        "the records are erased",
        () -> cluster.deleted(1).isEmpty() && filesWith(SECRET).isEmpty());
    assertFails("topics undelete t", "No deleted topic named 't'");
  }

  @Test
  public void noFileHasTheRecordsOfAPurgedTopic() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    cluster.create("neighbour", List.of(1), Map.of("flush.messages", "1"));
    cluster.write("neighbour", "a", "b", "c");
    journalSecrets();
    Path log = folder.getRoot().toPath().resolve("1/t-0");
    FileTrees.copy(log, log.resolveSibling("t-0." + System.currentTimeMillis() + "-truncated"));
    cluster.nodes.killNode(1);
    cluster.nodes.startNode(1);
    journalSecrets();
    delete(1);

    cluster.run("topics purge t").succeeded();

    assertEquals(List.of(), filesWith(SECRET));
    cluster.write("neighbour", "d", "e");
    cluster.nodes.killNode(1);
    cluster.nodes.startNode(1);
    assertEquals(List.of("a", "b", "c", "d", "e"), cluster.readUpTo("neighbour", "e"));
    cluster.awaitHealth("All is well");

    // Nothing says whose records such a file has.
    Path torn = Files.createFile(log.resolveSibling("milena.journal.0.torn"));
    cluster.run("topics delete neighbour").succeeded();
    assertFails("topics purge neighbour", torn + " on broker 1");
  }

  private void journalSecrets() throws Exception {
    cluster.run("configs set topic t flush.messages=1").succeeded();
    Await.until(
        "the journal has a record",
        () -> {
          cluster.write("t", SECRET);
          return filesWith(SECRET).contains("milena.journal.0");
        });
  }

  private List<String> filesWith(String text) throws IOException {
    List<String> names = new ArrayList<>();
    Files.walkFileTree(
        folder.getRoot().toPath(),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            try {
              // Closing a lock file would release this process's lock.
              if (attributes.size() > 0 && Files.readString(file, ISO_8859_1).contains(text)) {
                names.add(file.getFileName().toString());
              }
            } catch (NoSuchFileException replaced) {
              // The node is running.
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException replaced) {
            return FileVisitResult.CONTINUE;
          }
        });
    return names;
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
