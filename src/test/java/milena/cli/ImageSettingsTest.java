package milena.cli;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import milena.testing.Programs;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The settings that the container image makes from its variables and files. */
public class ImageSettingsTest extends JUnitSuite {
  private static final String RUN = "etc/kafka/docker/run";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void variablesAndFilesAreThoseOfApacheKafkasImage() throws Exception {
    Path root = folder.getRoot().toPath();
    write("etc/kafka/docker/server.properties", "default=1\n");
    write("etc/kafka/secrets/store.p12", "");
    write("etc/kafka/secrets/password", "secret\n");
    String secrets = root.resolve("etc/kafka/secrets") + "/";

    assertSettings(List.of(), "default=1");
    assertSettings(List.of("KAFKA_HEAP_OPTS=-Xmx2g", "KAFKA_LOG4J_LOGGERS=a=DEBUG"), "default=1");
    assertSettings(
        List.of("KAFKA_NODE_ID=7", "KAFKA_A__B_C___D=x y=$z"), "a_b.c-d=x y=$z", "node.id=7");
    assertSettings(
        List.of("KAFKA_ADVERTISED_LISTENERS=A://host:1,B://other:2"),
        "advertised.listeners=A://host:1,B://other:2",
        "listeners=A://0.0.0.0:1,B://0.0.0.0:2");
    assertSettings(
        List.of(
            "KAFKA_SSL_KEYSTORE_FILENAME=store.p12",
            "KAFKA_SSL_KEYSTORE_CREDENTIALS=password",
            "KAFKA_SSL_KEY_CREDENTIALS=password",
            "KAFKA_SSL_TRUSTSTORE_FILENAME=store.p12",
            "KAFKA_SSL_TRUSTSTORE_CREDENTIALS=password"),
        "ssl.key.password=secret",
        "ssl.keystore.location=" + secrets + "store.p12",
        "ssl.keystore.password=secret",
        "ssl.truststore.location=" + secrets + "store.p12",
        "ssl.truststore.password=secret");
    assertSettings(
        List.of("KAFKA_SSL_KEYSTORE_FILENAME=missing"),
        "milena: KAFKA_SSL_KEYSTORE_FILENAME names " + secrets + "missing, which can't be read");

    write("mnt/shared/config/server.properties", "node.id=1");
    assertSettings(List.of(), "node.id=1");
    assertSettings(List.of("KAFKA_NODE_ID=7"), "node.id=1", "node.id=7");
  }

  @Test
  public void aMountedApplicationConfIsTheNodes() throws Exception {
    Path root = install();
    write("mnt/shared/config/application.conf", "akka.loglevel = INFO");
    Shell.run(Map.of("CLUSTER_ID", "id", "KAFKA_LOG_DIRS", root + "/data"), root.resolve(RUN));
    assertEquals(
        "akka.loglevel = INFO", Files.readString(root.resolve("opt/kafka/application.conf")));
  }

  @Test
  public void namesMayHaveHyphensAndDots() throws Exception {
    assertSettings(
        List.of(
            "KAFKA_LISTENER_NAME_SASL_SCRAM-SHA-256_SASL_JAAS_CONFIG=a b=c;",
            "KAFKA_log.retention.hours=-1"),
        "listener.name.sasl.scram-sha-256.sasl.jaas.config=a b=c;",
        "log.retention.hours=-1");
  }

  @Test
  public void anEntryPointCanSourceTheStepsAndWaitForKafkasLogLines() throws Exception {
    Path root = install();
    Shell.run(Map.of(), "cp", "bin/kafka-server-start.sh", root.resolve("opt/kafka/bin"));
    Shell.script(root.resolve("opt/kafka/bin/milena"), "cat \"$3\"; echo \"$MILENA_READY_LINE\"");
    Shell.script(
        root.resolve("entry"),
        "bash -c 'for step in bash-config configureDefaults configure launch; do . $0/$step; done' \"$1\"");

    String output =
        Shell.run(
            Map.of("KAFKA_LOG_DIRS", root + "/data"),
            root.resolve("entry"),
            root.resolve("etc/kafka/docker"));

    assertEquals(
        List.of(
            "log.dirs=" + root + "/data",
            "Transitioning from RECOVERY to RUNNING",
            "Kafka Server started"),
        output.lines().toList());
  }

  @Test
  public void settingsGoToTmpIfTheInstallationIsNotWritable() throws Exception {
    Path root = install();
    // Permissions would not stop a test that runs as root.
    Files.delete(root.resolve("opt/kafka/config"));
    Files.createDirectory(root.resolve("tmp"));

    Shell.run(Map.of("KAFKA_LOG_DIRS", root + "/data"), root.resolve(RUN));

    assertEquals(
        "log.dirs=" + root + "/data\n", Files.readString(root.resolve("tmp/server.properties")));
  }

  @Test
  @Category(Slow.class)
  public void dataGoesToTheVolumeUnlessItIsElsewhere() throws Exception {
    Path root = install();
    Path volume = Files.createDirectories(root.resolve("var/lib/kafka/data"));
    assertEquals(volume, defaultDirectory(root, Map.of()));
    assertEquals(volume, defaultDirectory(root, Map.of("KAFKA_NODE_ID", "1")));

    for (String earlier : List.of("tmp/kraft-combined-logs", "tmp/kafka-logs")) {
      Path mounted = Files.createDirectories(root.resolve(earlier));
      assertEquals("the volume has data", volume, defaultDirectory(root, Map.of()));

      Files.delete(volume.resolve("meta.properties"));
      assertEquals("an empty mount", mounted, defaultDirectory(root, Map.of()));
      assertEquals("an earlier release's data", mounted, defaultDirectory(root, Map.of()));

      write("var/lib/kafka/data/meta.properties", "");
      String refusal = Shell.run(Map.of(), "sh", "-c", "! \"$0\" 2>&1", root.resolve(RUN));
      assertTrue(refusal, refusal.contains("set KAFKA_LOG_DIRS to one of them"));
      Shell.run(Map.of(), "rm", "-r", mounted);
    }
  }

  private static Path defaultDirectory(Path root, Map<String, String> variables) throws Exception {
    Shell.run(variables, root.resolve(RUN));
    Properties settings = new Properties();
    settings.load(
        new StringReader(Files.readString(root.resolve("opt/kafka/config/server.properties"))));
    assertEquals(null, settings.getProperty("log.dirs"));
    return Path.of(settings.getProperty("log.dir"));
  }

  private Path install() throws Exception {
    Path root = folder.getRoot().toPath();
    Files.createDirectories(root.resolve("opt/kafka/config"));
    Files.createDirectories(root.resolve("etc/kafka"));
    Shell.run(Map.of(), "cp", "-Rp", "deploy/image", root.resolve("etc/kafka/docker"));
    Shell.script(root.resolve("opt/kafka/bin/kafka-server-start.sh"), "true");
    return root;
  }

  @Test
  public void listsMayHaveSpaces() throws Exception {
    Path root = install();
    Shell.run(
        Map.of("CLUSTER_ID", "id", "KAFKA_LOG_DIRS", "%1$s/a , %1$s/b c ".formatted(root)),
        root.resolve(RUN));
    for (String directory : List.of("a", "b c")) {
      assertEquals(
          "version=1\ncluster.id=id\n",
          Files.readString(root.resolve(directory).resolve("meta.properties")));
      assertEquals(
          "rwxr-x---",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(directory))));
    }
    assertSettings(
        List.of("KAFKA_ADVERTISED_LISTENERS=A://[::1]:1, B://other:2"),
        "advertised.listeners=A://[::1]:1, B://other:2",
        "listeners=A://0.0.0.0:1, B://0.0.0.0:2");
  }

  private void write(String file, String text) throws Exception {
    Path path = folder.getRoot().toPath().resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private void assertSettings(List<String> variables, String... expected) throws Exception {
    ProcessBuilder command =
        Programs.command("deploy/image/settings", folder.getRoot().toString())
            .redirectErrorStream(true);
    command.environment().keySet().removeIf(name -> name.startsWith("KAFKA_"));
    for (String variable : variables) {
      int equals = variable.indexOf('=');
      command.environment().put(variable.substring(0, equals), variable.substring(equals + 1));
    }
    Process process = command.start();
    List<String> lines = process.inputReader().lines().filter(line -> !line.isEmpty()).toList();
    process.waitFor();
    assertEquals(variables.toString(), List.of(expected), lines.stream().sorted().toList());
  }
}
