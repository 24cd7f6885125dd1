package milena.schemas.cli;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.cli.client.ClientOptions;
import milena.cli.client.UsageError;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import picocli.CommandLine;

public class RegistryOptionTest extends JUnitSuite {
  private static final String CLUSTER = "bootstrap.servers=staging:1\n";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aFileThatNamesAClusterNeverSelectsTheLocalRegistry() throws IOException {
    Assert.assertThrows(UsageError.class, () -> url(CLUSTER));
    assertEquals("http://staging:2", url(CLUSTER + "schema.registry.url=http://staging:2"));
    assertEquals("http://test:2", url(CLUSTER, "--registry", "http://test:2"));
    assertEquals(RegistryOption.DEFAULT_URL, url("basic.auth.user.info=ann:apple"));
  }

  private String url(String settings, String... words) throws IOException {
    Path file = Files.writeString(folder.newFile().toPath(), settings);
    ClientOptions client =
        CommandLine.populateCommand(new ClientOptions(), "--client-config", file.toString());
    return CommandLine.populateCommand(new RegistryOption(), words)
        .urlOrDefault(client, warning -> {});
  }
}
