package milena.node.settings;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.common.StartFailure;
import milena.common.config.LocalConfig;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The sources of settings and their precedence. */
public class SettingsTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void readsKafkasPropertiesUnchanged() throws Exception {
    Path file =
        write("server.properties", "# one\nnode.id=7\nlisteners=PLAINTEXT://:9092\nlog.dirs=/a,/b");
    Settings settings = Settings.read(file, Map.of());
    assertEquals(
        Map.of("node.id", "7", "listeners", "PLAINTEXT://:9092", "log.dirs", "/a,/b"),
        settings.broker());
  }

  /** Editors on Windows write a byte order mark or UTF-16. */
  @Test
  public void readsPropertiesInTheEncodingsOfWindows() throws Exception {
    String text = "node.id=7\nbroker.rack=Z\u00fcrich";
    Charset utf16 = StandardCharsets.UTF_16LE;
    for (byte[] bytes :
        List.of(
            text.getBytes(StandardCharsets.ISO_8859_1),
            ("\uFEFF" + text).getBytes(StandardCharsets.UTF_8),
            ("\uFEFF" + text).getBytes(utf16),
            ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16BE))) {
      Path file = Files.write(folder.newFile().toPath(), bytes);
      assertEquals(
          Map.of("node.id", "7", "broker.rack", "Z\u00fcrich"),
          Settings.read(file, Map.of()).broker());
    }
  }

  @Test
  public void putsInWhatConfigProvidersKnow() throws Exception {
    Path secrets = write("secrets", "rack=r7");
    Path file =
        write(
            "server.properties",
            "node.id=7\nconfig.providers=files\nconfig.providers.files.class="
                + "org.apache.kafka.common.config.provider.FileConfigProvider\n"
                + "broker.rack=${files:"
                + secrets
                + ":rack}");
    assertEquals("r7", Settings.read(file, Map.of()).brokerSettings().get("broker.rack"));
    assertEquals(
        "r7",
        Settings.read(file, Map.of("milena.some", "${files:" + secrets + ":rack}"))
            .config()
            .getString("milena.some"));
  }

  /** The text of a reference would be a password that everybody can guess. */
  @Test
  public void rejectsWhatNoConfigProviderKnows() throws Exception {
    rejects("config.providers: ", "config.providers=a\nconfig.providers.a.class=no.Such");
    rejects("broker.rack refers to ${a:b}, ", "broker.rack=${a:b}");
    rejects(
        "broker.rack refers to ${env:NO_SUCH_NAME}, ",
        "config.providers=env\nconfig.providers.env.class="
            + "org.apache.kafka.common.config.provider.EnvVarConfigProvider\n"
            + "broker.rack=${env:NO_SUCH_NAME}");
  }

  private void rejects(String because, String text) throws Exception {
    Path file = write("refused.properties", text);
    StartFailure rejection =
        Assert.assertThrows(StartFailure.class, () -> Settings.read(file, Map.of()));
    assertTrue(rejection.getMessage(), rejection.getMessage().startsWith(because));
  }

  @Test
  public void readsHoconNestedOrFlatWithLists() throws Exception {
    Path file =
        write(
            "node.conf",
            "milena { broker { node.id = 7, \"log.retention.ms\" = 60000\n"
                + "log { dirs = [/a, /b], segment.bytes = 1048576 } }\n remote.port = 5 }");
    Settings settings = Settings.read(file, Map.of());
    assertEquals("7", settings.broker().get("node.id"));
    assertEquals("60000", settings.broker().get("log.retention.ms"));
    assertEquals("/a,/b", settings.broker().get("log.dirs"));
    assertEquals("1048576", settings.broker().get("log.segment.bytes"));
    assertEquals(5, settings.config().getInt("milena.remote.port"));
  }

  @Test
  public void localSettingsTakeHoconsWordsAndAreChecked() {
    LocalConfig local =
        Settings.of(
                Map.of(
                    "milena.jmx", "on", "milena.http.listener", "h:1", "milena.http.names", "a, b"))
            .local();
    assertTrue(local.flag("milena.jmx"));
    assertEquals(List.of("a", "b"), local.list("milena.http.names"));
    assertEquals("30s", local.text("milena.stop-timeout"));
    StartFailure invalid =
        Assert.assertThrows(
            StartFailure.class, () -> Settings.of(Map.of("milena.remote.port", "70000")).local());
    assertTrue(invalid.getMessage(), invalid.getMessage().contains("milena.remote.port"));
  }

  @Test
  public void theTiersSettingsJoinKafkasWhereverTheyAreGiven() throws Exception {
    Map<String, String> expected =
        Map.of("milena.tier.store", "s3://logs", "milena.tier.s3.path.style", "true");
    assertEquals(expected, Settings.of(expected).brokerSettings());
    for (Path file :
        List.of(
            write("a.conf", "milena.tier { store = \"s3://logs\", s3.path.style = true }"),
            write("a.properties", "milena.tier.store=s3://logs\nmilena.tier.s3.path.style=true"))) {
      Settings settings = Settings.read(file, Map.of());
      assertEquals(expected, settings.brokerSettings());
      assertEquals(List.of(), settings.warnings());
    }
  }

  @Test
  public void overridesAreStrongerThanTheFileAndReachMilenasOwnSettings() throws Exception {
    Path file = write("server.properties", "node.id=7\nnum.partitions=2");
    Settings settings =
        Settings.read(file, Map.of("num.partitions", "3", "milena.remote.port", "1234"));
    assertEquals("3", settings.broker().get("num.partitions"));
    assertEquals("7", settings.broker().get("node.id"));
    assertEquals(1234, settings.config().getInt("milena.remote.port"));
  }

  @Test
  public void anUnreadableFileIsOneClearLine() throws Exception {
    StartFailure missing =
        Assert.assertThrows(
            StartFailure.class, () -> Settings.read(Path.of("/nowhere/x.properties"), Map.of()));
    assertEquals(
        "The configuration file /nowhere/x.properties can't be read.", missing.getMessage());
    Path broken = write("broken.conf", "milena { broker { ");
    StartFailure unparsed =
        Assert.assertThrows(StartFailure.class, () -> Settings.read(broken, Map.of()));
    assertTrue(unparsed.getMessage(), unparsed.getMessage().contains("broken.conf"));
    assertTrue(unparsed.getMessage(), !unparsed.getMessage().contains("\n"));
  }

  private Path write(String name, String text) throws Exception {
    return Files.writeString(folder.getRoot().toPath().resolve(name), text);
  }
}
