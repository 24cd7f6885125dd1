package milena.cli.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.node.FreePorts;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import picocli.CommandLine;

/** Which cluster a command chooses. Only a conflict makes it connect, here to a closed port. */
public class ClusterOptionsTest extends JUnitSuite {
  private static final String STAGING = "bootstrap.servers=staging:1, staging:2";
  private static final String CONTROLLERS = "bootstrap.controllers=staging:3";
  private static final Map<String, String> PRODUCTION = Map.of("MILENA_BOOTSTRAP", "production:1");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void theFileAndTheVariableComeBeforeTheDefault() throws IOException {
    assertEquals("staging:1, staging:2", options(STAGING, Map.of()).bootstrap());
    assertEquals("production:1", options("client.id=a", PRODUCTION).bootstrap());
    assertEquals("127.0.0.1:9092", options("client.id=a", Map.of()).bootstrap());
  }

  /** A script's unset variable expands to nothing. */
  @Test
  public void anEmptyAddressIsNotTheDefault() throws IOException {
    assertEquals("", options("bootstrap.servers=", Map.of()).bootstrap());
    assertEquals("", options("", Map.of("MILENA_BOOTSTRAP", "")).bootstrap());
  }

  @Test
  public void aTimeoutTakesTheUnitsOfSettings() throws IOException {
    for (var each : Map.of("7", 7, "+7s", 7, "5m", 300, "1h", 3600, "5000ms", 5).entrySet()) {
      ClusterOptions options = options("", Map.of(), "--timeout", each.getKey());
      assertEquals((int) each.getValue(), options.timeoutSeconds());
    }
    Assert.assertThrows(
        CommandLine.ParameterException.class, () -> options("", Map.of(), "--timeout", "1500ms"));
    Assert.assertThrows(
        UsageError.class, options("", Map.of(), "--timeout", "9999w")::timeoutSeconds);
  }

  @Test
  public void theOptionWins() throws IOException {
    assertEquals("test:1", options(STAGING, PRODUCTION, "-b", "test:1").bootstrap());
    assertEquals("test:1", options(CONTROLLERS, PRODUCTION, "-b", "test:1").bootstrap());
  }

  @Test
  public void aCommonServerSettlesAConflict() throws IOException {
    var same = Map.of("MILENA_BOOTSTRAP", "Staging:2");
    assertEquals("staging:1, staging:2", options(STAGING, same).bootstrap());
  }

  @Test
  public void aConflictFailsIfTheClustersCannotBeCompared() throws IOException {
    List<String> closed = FreePorts.some(2).stream().map(port -> "127.0.0.1:" + port).toList();
    ClusterOptions options =
        options(
            "default.api.timeout.ms=100\nrequest.timeout.ms=100\nbootstrap.servers="
                + closed.get(0),
            Map.of("MILENA_BOOTSTRAP", closed.get(1)));
    String error = Assert.assertThrows(UsageError.class, options::bootstrap).getMessage();
    assertTrue(error, closed.stream().allMatch(error::contains));
  }

  @Test
  @Category(Slow.class)
  public void aConflictPassesOnlyIfTheClusterIdsAreEqual() throws IOException {
    try (MilenaCluster one = MilenaCluster.builder().nodes(1).start();
        MilenaCluster other = MilenaCluster.builder().nodes(1).start()) {
      String file = "bootstrap.servers=" + one.bootstrapServers();
      var anotherName = Map.of("MILENA_BOOTSTRAP", "PLAINTEXT://" + one.bootstrapServers());
      assertEquals(one.bootstrapServers(), options(file, anotherName).bootstrap());
      var anotherCluster = Map.of("MILENA_BOOTSTRAP", other.bootstrapServers());
      Assert.assertThrows(UsageError.class, options(file, anotherCluster)::bootstrap);
    }
  }

  @Test
  public void anotherKindOfAddressInTheFileRulesOutOtherClusters() throws IOException {
    for (String file : List.of(CONTROLLERS, "metadata.broker.list=a:1", "bootstrap.server=a:1")) {
      Assert.assertThrows(UsageError.class, options(file, Map.of())::bootstrap);
      Assert.assertThrows(UsageError.class, options(file, PRODUCTION)::bootstrap);
    }
  }

  @Test
  public void urlsAreComparedAndShownWithoutCredentials() throws IOException {
    Map<String, String> variable = Map.of("URL", "http://ann:se,cret@staging:1/");
    assertEquals(
        Optional.of("http://staging:1"),
        options("url=http://staging:1", variable).address("--url", "URL", "url", (a, b) -> false));
    ClusterOptions other = options("url=http://production:1", variable);
    String error =
        Assert.assertThrows(
                UsageError.class, () -> other.address("--url", "URL", "url", (a, b) -> false))
            .getMessage();
    assertFalse(error, error.contains("ann:") || error.contains("cret"));
  }

  private ClusterOptions options(String settings, Map<String, String> environment, String... more)
      throws IOException {
    Path file = Files.writeString(folder.newFile().toPath(), settings);
    List<String> words = new ArrayList<>(List.of(more));
    words.addAll(List.of("--client-config", file.toString()));
    ClusterOptions options =
        CommandLine.populateCommand(new ClusterOptions(), words.toArray(String[]::new));
    options.environment = environment;
    return options;
  }
}
