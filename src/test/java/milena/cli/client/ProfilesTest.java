package milena.cli.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import picocli.CommandLine;

/** Which cluster a command chooses if there are profiles. No test connects. */
public class ProfilesTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final Map<String, String> environment = new HashMap<>();
  private final Profiles profiles = new Profiles(environment);

  @Before
  public void createProfiles() {
    environment.put("XDG_CONFIG_HOME", folder.getRoot().toString());
    for (String name : List.of("prod", "staging")) {
      Properties settings = new Properties();
      settings.putAll(Map.of("bootstrap.servers", name + ":1", "ssl.key.password", "secret"));
      profiles.create(name, settings);
    }
    profiles.use("prod");
  }

  @Test
  public void theOptionPrecedesTheVariableAndTheCurrentProfile() {
    assertEquals("prod:1, from the current profile prod", options().describe());
    environment.put("MILENA_PROFILE", "staging");
    assertEquals("staging:1, from the profile staging of MILENA_PROFILE", options().describe());
    assertEquals("prod:1, from the profile prod", options("--profile", "prod").describe());
    environment.remove("MILENA_PROFILE");
    profiles.useNone();
    assertEquals("127.0.0.1:9092, the default", options().describe());
  }

  @Test
  public void anotherAddressDoesNotGetTheCurrentProfilesCredentials() throws IOException {
    assertEquals("test:1", options("-b", "test:1").describe());
    assertEquals(Map.of(), options("-b", "test:1").fileSettings());
    assertEquals(Map.of(), options().explicitSettings());
    ClusterOptions withFile = options("--client-config", file("bootstrap.servers=test:1"));
    assertEquals(Map.of("bootstrap.servers", "test:1"), withFile.fileSettings());
    ClusterOptions both = options("-b", "test:1", "--profile", "prod");
    assertEquals("test:1", both.bootstrap());
    assertEquals("secret", both.fileSettings().get("ssl.key.password"));
  }

  @Test
  public void onlyTheCommandLineSettlesAConflictWithTheBootstrapVariable() {
    environment.put("MILENA_BOOTSTRAP", "test:1");
    assertRejected(options(), "test:1", "the current profile prod");
    assertEquals("prod:1", options("--profile", "prod").bootstrap());
    environment.put("MILENA_BOOTSTRAP", "prod:1");
    assertEquals("prod:1", options().bootstrap());
  }

  @Test
  public void aVariableDoesNotCompleteAProfile() throws IOException {
    environment.put("URL", "http://other:1");
    assertEquals(Optional.empty(), url("--profile", "prod"));
    String error = Assert.assertThrows(UsageError.class, this::url).getMessage();
    assertTrue(error, error.contains("http://other:1") && error.contains("current profile prod"));
    assertEquals(Optional.of("http://other:1"), url("-b", "test:1"));
    assertEquals(
        Optional.of("http://other:1"), url("--client-config", file("bootstrap.servers=test:1")));
  }

  private Optional<String> url(String... words) {
    return options(words).address("--url", "URL", "url", (one, other) -> false);
  }

  @Test
  public void nothingFallsBackToTheLocalNode() throws IOException {
    String credentials = file("client.id=ann");
    assertRejected(options("--client-config", credentials), "replaces the profile prod");
    assertRejected(options("--client-config", credentials, "--profile", "prod"), "not both");
    assertRejected(options("--profile", "../prod"), "no profile");
    environment.put("MILENA_PROFILE", "");
    assertRejected(options(), "no profile ''");
    environment.remove("MILENA_PROFILE");
    Files.writeString(profiles.file("prod"), "");
    assertRejected(options(), "lacks this address");
    profiles.delete("prod");
    assertRejected(options(), "no profile 'prod'");
  }

  @Test
  public void onlyTheOwnerHasAccess() throws IOException {
    Path file = profiles.file("prod");
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertRejected(options(), "chmod 600 " + file);
  }

  @Test
  public void aProfileIsNeitherOverwrittenNorStoredElsewhere() {
    for (String name : List.of("prod", "../outside", "")) {
      Assert.assertThrows(
          name, CommandFailure.class, () -> profiles.create(name, new Properties()));
    }
    assertEquals(List.of("prod", "staging"), profiles.names());
  }

  private static void assertRejected(ClusterOptions options, String... words) {
    String error = Assert.assertThrows(CommandFailure.class, options::bootstrap).getMessage();
    assertTrue(error, Stream.of(words).allMatch(error::contains));
  }

  private String file(String settings) throws IOException {
    return Files.writeString(folder.newFile().toPath(), settings).toString();
  }

  private ClusterOptions options(String... words) {
    ClusterOptions options = CommandLine.populateCommand(new ClusterOptions(), words);
    options.environment = environment;
    return options;
  }
}
