package milena.upgrade;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import milena.cli.client.DirectBrokerClient;
import milena.common.TaggedField;
import milena.it.fixture.Await;
import milena.it.fixture.RegistryNode;
import milena.kafka.api.admin.cluster.LogDirsQueries;
import milena.metadata.keys.KeyStatus;
import milena.node.MilenaNode;
import milena.testing.SideBySide;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.runner.RunWith;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Opens what released versions stored, as {@link StoredCluster} left it: stopped cleanly or killed,
 * on one node and on three. On the three, node 1 had given up a topic whose records were deleted up
 * to the middle of a batch; it must take part again. Releases before the previous one keep only one
 * stopped node and three killed ones.
 */
@RunWith(SideBySide.class)
@Category(Slow.class)
public class ReleasedDataIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void oneNodeOfRelease01ThatWasStopped() throws Exception {
    opensWhole("0.1/1-stop.zip", 1);
  }

  @Test
  public void threeNodesOfRelease01ThatWereKilled() throws Exception {
    opensWhole("0.1/3-kill.zip", 3);
  }

  @Test
  public void oneNodeOfRelease02ThatWasStopped() throws Exception {
    opensWhole("0.2/1-stop.zip", 1);
  }

  @Test
  public void threeNodesOfRelease02ThatWereKilled() throws Exception {
    opensWhole("0.2/3-kill.zip", 3);
  }

  @Test
  public void oneNodeOfRelease03ThatWasStopped() throws Exception {
    opensWhole("0.3/1-stop.zip", 1);
  }

  @Test
  public void threeNodesOfRelease03ThatWereKilled() throws Exception {
    opensWhole("0.3/3-kill.zip", 3);
  }

  @Test
  public void oneNodeOfRelease04ThatWasStopped() throws Exception {
    opensWhole("0.4/1-stop.zip", 1);
  }

  @Test
  public void threeNodesOfRelease04ThatWereKilled() throws Exception {
    opensWhole("0.4/3-kill.zip", 3);
  }

  @Test
  public void oneNodeOfRelease05ThatWasStopped() throws Exception {
    opensWhole("0.5/1-stop.zip", 1);
  }

  @Test
  public void threeNodesOfRelease05ThatLostPower() throws Exception {
    opensWhole("0.5/3-kill.zip", 3);
  }

  @Test
  public void oneNodeOfRelease06ThatWasStopped() throws Exception {
    opensWhole("0.6/1-stop.zip", 1);
  }

  @Test
  public void threeNodesOfRelease06ThatLostPower() throws Exception {
    opensWhole("0.6/3-kill.zip", 3);
  }

  @Test
  public void oneNodeOfRelease07ThatWasStopped() throws Exception {
    opensWhole("0.7/1-stop.zip", 1);
  }

  @Test
  public void oneNodeOfRelease07ThatLostPower() throws Exception {
    opensWhole("0.7/1-kill.zip", 1);
  }

  @Test
  public void threeNodesOfRelease07ThatWereStopped() throws Exception {
    opensWhole("0.7/3-stop.zip", 3);
  }

  @Test
  public void threeNodesOfRelease07ThatLostPower() throws Exception {
    opensWhole("0.7/3-kill.zip", 3);
  }

  @Test
  public void aPartitionInEachStateOfRecoveryOfRelease07() throws Exception {
    Path directory = folder.getRoot().toPath();
    unpack("0.7/recovery.zip", directory);
    StoredRecovery.goesOn(directory);
  }

  @Test
  public void aDegradedAndADemotedBrokerOfRelease06() throws Exception {
    opensDegraded("0.6/degraded.zip");
  }

  @Test
  public void aDegradedAndADemotedBrokerOfRelease07() throws Exception {
    opensDegraded("0.7/degraded.zip");
  }

  private void opensDegraded(String archive) throws Exception {
    Path directory = folder.getRoot().toPath();
    unpack(archive, directory);
    StoredDegradations.assertStoredIn(directory);
    try (MilenaCluster cluster = StoredDegradations.plan(directory).start()) {
      assertEquals(
          Files.readAllLines(directory.resolve(StoredCluster.FACTS)),
          StoredCluster.facts(cluster.bootstrapServers()));
      StoredDegradations.returnWhenPromoted(cluster);
    }
  }

  @Test
  public void aBackupOfRelease03IsRestored() throws Exception {
    // That release encrypted all topics of a backup with one key, which needs consent.
    restoresBackup("0.3/1-stop.zip", "--yes");
  }

  @Test
  public void aBackupOfRelease04IsRestored() throws Exception {
    restoresBackup("0.4/1-stop.zip");
  }

  @Test
  public void aBackupOfRelease05IsRestored() throws Exception {
    restoresBackup("0.5/1-stop.zip");
  }

  @Test
  public void aBackupOfRelease06IsRestored() throws Exception {
    restoresBackup("0.6/1-stop.zip");
  }

  @Test
  public void aBackupOfRelease07IsRestored() throws Exception {
    restoresBackup("0.7/1-stop.zip");
  }

  private void restoresBackup(String archive, String... options) throws Exception {
    Path directory = folder.getRoot().toPath();
    unpack(archive, directory);
    Path config =
        Files.write(
            directory.resolve("restored.properties"),
            List.of(
                "process.roles=broker,controller",
                "node.id=1",
                "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.listener.names=CONTROLLER",
                "controller.quorum.voters=1@127.0.0.1:0",
                "offsets.topic.replication.factor=1",
                "offsets.retention.minutes=" + Integer.MAX_VALUE,
                "log.retention.ms=-1",
                "milena.encryption.key-file=" + directory.resolve(StoredTiers.KEY_FILE),
                "log.dirs=" + directory.resolve("restored")));
    String backup = directory.resolve(StoredTiers.BACKUP).toString();
    List<String> command =
        new ArrayList<>(List.of("restore", backup, "--config", config.toString()));
    command.addAll(List.of(options));
    StoredTiers.milena(command.toArray(String[]::new));
    try (MilenaNode node = MilenaNode.builder().configFile(config).start()) {
      List<String> records = recordsOf(Files.readAllLines(directory.resolve(StoredCluster.FACTS)));
      assertFalse(records.isEmpty());
      assertEquals(records, recordsOf(StoredCluster.facts(node.bootstrapServers())));
      keepsRecordsWaiting(directory, node.bootstrapServers());
    }
  }

  private static void keepsRecordsWaiting(Path directory, String servers) throws Exception {
    Path facts = directory.resolve(StoredDelays.FACTS);
    if (Files.exists(facts)) {
      StoredDelays.waitUntilTheDelayIsLowered(servers, Files.readAllLines(facts));
    }
  }

  /** The facts about records, without their leader epochs, which a backup doesn't keep. */
  private static List<String> recordsOf(List<String> facts) {
    return facts.stream()
        .filter(fact -> fact.matches("\\S+-\\d+ \\d+ .*"))
        .map(fact -> fact.replaceFirst(" Optional\\S+", ""))
        .toList();
  }

  /**
   * Replicas compact independently, so today's leader may still have a superseded record that the
   * leader at the time of the stored facts had removed.
   */
  private static List<String> withoutCompacted(List<String> facts, String stored) {
    List<String> kept = new ArrayList<>(facts);
    Map<String, String> lastByKey = new HashMap<>();
    for (String record : facts) {
      if (record.matches(StoredTiers.COMPACTED + "-\\d+ \\d+ .*")) {
        String superseded = lastByKey.put(record.split(" ")[4], record);
        if (superseded != null && !stored.contains(superseded)) {
          kept.remove(superseded);
        }
      }
    }
    return kept;
  }

  private void opensWhole(String archive, int nodes) throws Exception {
    Path directory = folder.getRoot().toPath();
    unpack(archive, directory);
    String facts = Files.readString(directory.resolve(StoredCluster.FACTS)).strip();
    boolean hasLostPower = Files.exists(directory.resolve("1/milena.journal.0"));
    boolean hasMirrors = Files.exists(directory.resolve(StoredMirrors.SOURCES));
    try (MilenaCluster source = hasMirrors ? StoredMirrors.startSource(directory) : null;
        MilenaCluster cluster = StoredCluster.plan(directory, nodes).start()) {
      String servers = cluster.bootstrapServers();
      assertEquals(facts, String.join("\n", withoutCompacted(StoredCluster.facts(servers), facts)));
      Await.allInSync(servers);
      if (hasLostPower) {
        // Since 0.5, a copy of crashed controllers counts as a rollback, which pauses retention.
        StoredTiers.milena("cluster", "accept-rollback", "--yes", "-b", servers);
      }
      StoredCluster.produce(servers, "none", "shortened", 10, 20);
      assertTrue(StoredCluster.facts(servers).contains("shortened-0 from 17 to 70"));
      if (Files.exists(directory.resolve(StoredFeatures.FACTS))) {
        goesOn(servers, Files.readAllLines(directory.resolve(StoredFeatures.FACTS)));
      }
      if (Files.exists(directory.resolve(StoredTiers.REMOTE))) {
        findsTheRetiredKeyInRemoteStorage(servers);
        uploadsAndEncryptsMore(servers, facts);
      }
      if (hasMirrors) {
        continuesToMirror(source.bootstrapServers(), servers);
        servesTheSameSchemas(new RegistryNode(cluster.node(nodes)), directory);
      }
      keepsRecordsWaiting(directory, servers);
      if (facts.contains("topic " + StoredBalancer.TOPIC)) {
        StoredBalancer.finishesWhenResumed(servers, nodes);
      }
    }
  }

  private static void continuesToMirror(String source, String servers) throws Exception {
    ExecutionException rejection =
        Assert.assertThrows(
            ExecutionException.class,
            () -> StoredCluster.produce(servers, "none", StoredMirrors.FOLLOWING, 1, 20));
    assertEquals(PolicyViolationException.class, rejection.getCause().getClass());
    StoredCluster.produce(servers, "none", StoredMirrors.PROMOTED, 5, 20);
    StoredCluster.produce(source, "none", StoredMirrors.FOLLOWING, 10, 20);
    StoredMirrors.awaitCopyOfCommit(source, servers, 32);
    List<String> facts = StoredCluster.facts(servers);
    assertTrue(facts.containsAll(List.of("mirrored-0 from 0 to 32", "promoted-0 from 0 to 25")));
    assertEquals(30, recordsOf(facts).stream().filter(fact -> fact.startsWith("mirrored")).count());
  }

  private static void servesTheSameSchemas(RegistryNode registry, Path directory)
      throws IOException {
    assertEquals(
        Files.readAllLines(directory.resolve(StoredSchemas.FACTS)), StoredSchemas.facts(registry));
    int id = registry.register("new", "New");
    assertTrue("id " + id + " was used before", id > StoredSchemas.LAST_ID);
  }

  private static void findsTheRetiredKeyInRemoteStorage(String servers) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", servers);
    try (DirectBrokerClient brokers = new DirectBrokerClient(settings)) {
      var request =
          new DescribeLogDirsRequest.Builder(LogDirsQueries.request(TaggedField.KEY_STATUS));
      Await.until(
          "the cluster knows which keys it needs",
          () -> {
            var response = brokers.ask(brokers.first(), request, brokers.timeoutMs()).data();
            KeyStatus status =
                LogDirsQueries.keyStatusIn((DescribeLogDirsResponseData) response).orElseThrow();
            return status.gaps().isEmpty()
                && status.keys().stream()
                    .anyMatch(
                        key ->
                            key.names().contains("first")
                                && key.topics().contains("secret-history"));
          });
    }
  }

  private static void uploadsAndEncryptsMore(String servers, String facts) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      StoredTiers.write(admin, servers);
    }
    List<String> now = StoredCluster.facts(servers);
    assertTrue(recordsOf(now).containsAll(recordsOf(facts.lines().toList())));
    for (String topic : List.of("secret", "history", "secret-history")) {
      assertTrue(topic, now.contains(topic + "-0 from 0 to 60"));
      assertEquals(topic, 61, now.stream().filter(fact -> fact.startsWith(topic + "-0 ")).count());
    }
  }

  private static void goesOn(String servers, List<String> features) throws Exception {
    assertEquals(features, StoredFeatures.facts(servers));
    StoredFeatures.commitOneMore(servers, "new");
    List<String> committed = List.of("committed", "committed again", "new");
    Await.until(
        "the marker of the commit", () -> StoredFeatures.committed(servers).equals(committed));
  }

  private static void unpack(String archive, Path directory) throws IOException {
    try (InputStream in = ReleasedDataIT.class.getResourceAsStream(archive);
        ZipInputStream zip = new ZipInputStream(in)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(zip, path);
        }
      }
    }
  }
}
