package milena.it.tools;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.testing.Programs;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.rules.Timeout;
import org.scalatestplus.junit.JUnitSuite;

/** What {@code consume} reports if something happens while a full pipe holds it up. */
@Category(Slow.class)
public class InterruptedReadIT extends JUnitSuite {
  /** Several times what the consumer fetches ahead. */
  private static final int RECORDS = 10_000;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  @Rule public final Timeout timeout = Timeout.seconds(120);

  private MilenaCluster cluster;
  private Process consume;
  private Path errors;

  @Before
  public void startReading() throws IOException {
    cluster = MilenaCluster.builder().nodes(1).start();
    String servers = cluster.bootstrapServers();
    ToolProcess.milena(("x".repeat(1_000) + "\n").repeat(RECORDS), "produce", "t", "-b", servers)
        .succeeded();
    errors = folder.newFile().toPath();
    String script = TestBroker.PROJECT.resolve("bin/milena").toString();
    consume =
        Programs.command(List.of(script, "consume", "t", "-b", servers, "--timeout", "6"))
            .redirectError(errors.toFile())
            .start();
    assertNotNull(consume.inputReader().readLine());
  }

  @After
  public void stop() {
    consume.destroyForcibly();
    cluster.close();
  }

  @Test
  public void aDeadLeaderEndsTheReadWithAFailure() throws Exception {
    cluster.killNode(1);

    assertTrue(consume.inputReader().lines().count() < RECORDS - 1);
    assertEquals(Files.readString(errors), 1, consume.waitFor());
  }

  @Test
  public void recordsThatAreDeletedMeanwhileAreReported() throws Exception {
    try (Admin admin = Admin.create(cluster.clientProperties())) {
      admin
          .deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(9_000)))
          .all()
          .get();
    }

    assertTrue(consume.inputReader().lines().count() > RECORDS - 9_000);
    assertEquals(0, consume.waitFor());
    String said = Files.readString(errors);
    assertTrue(
        said,
        said.contains("Records of t-0 were removed during the read") && said.contains("9000"));
  }
}
