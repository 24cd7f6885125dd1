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
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import picocli.CommandLine;

/** Which cluster a command chooses. Nothing here connects. */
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
  public void theOptionWins() throws IOException {
    assertEquals("test:1", options(STAGING, PRODUCTION, "-b", "test:1").bootstrap());
    assertEquals("test:1", options(CONTROLLERS, PRODUCTION, "-b", "test:1").bootstrap());
  }

  @Test
  public void theFileAndTheVariableMustShareAServer() throws IOException {
    String error =
        Assert.assertThrows(UsageError.class, options(STAGING, PRODUCTION)::bootstrap).getMessage();
    assertTrue(error, error.contains("production:1") && error.contains("staging:1,staging:2"));
    var same = Map.of("MILENA_BOOTSTRAP", "Staging:2");
    assertEquals("staging:1, staging:2", options(STAGING, same).bootstrap());
  }

  @Test
  public void controllersInTheFileRuleOutOtherClusters() throws IOException {
    Assert.assertThrows(UsageError.class, options(CONTROLLERS, Map.of())::bootstrap);
    Assert.assertThrows(UsageError.class, options(CONTROLLERS, PRODUCTION)::bootstrap);
  }

  @Test
  public void urlsAreComparedAndShownWithoutCredentials() throws IOException {
    Map<String, String> variable = Map.of("URL", "http://ann:se,cret@staging:1/");
    assertEquals(
        Optional.of("http://staging:1"),
        options("url=http://staging:1", variable).address("--url", "URL", "url"));
    ClusterOptions other = options("url=http://production:1", variable);
    String error =
        Assert.assertThrows(UsageError.class, () -> other.address("--url", "URL", "url"))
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
