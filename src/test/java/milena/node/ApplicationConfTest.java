package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.common.StartFailure;
import milena.common.config.BrokerSettings;
import milena.node.settings.Settings;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** An installation's application.conf, and its place among the other sources of settings. */
public class ApplicationConfTest extends JUnitSuite {
  private static final String PATH = "milena.application-conf";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path conf;
  private Path properties;
  private Map<String, String> installed;

  @Before
  public void install() throws Exception {
    properties = folder.newFolder("config").toPath().resolve("server.properties");
    Files.copy(Path.of("config/server.properties"), properties);
    conf = folder.getRoot().toPath().resolve("application.conf");
    Files.copy(Path.of("application.conf"), conf);
    installed = Map.of(PATH, conf.toString());
  }

  @Test
  public void theShippedFileChangesNothing() {
    Settings without = Settings.read(properties, Map.of());
    for (Path file : List.of(properties, conf)) {
      Settings with = Settings.read(file, installed);
      assertEquals(without.brokerSettings(), with.brokerSettings());
      assertEquals(own(without), own(with));
      assertEquals(List.of(), with.warnings());
    }
  }

  @Test
  public void itsCommentsShowTheDefaults() throws Exception {
    Files.writeString(conf, Files.readString(conf).replaceAll("(?m)# (\\S+ = )", "$1"));
    Settings settings = Settings.read(properties, installed);
    assertEquals(List.of(), settings.warnings());
    assertEquals(own(Settings.of(Map.of())), own(settings));
    Map<String, String> kafkas = Settings.of(installed).brokerSettings();
    assertFalse(kafkas.isEmpty());
    kafkas.forEach((name, value) -> assertEquals(BrokerSettings.find(name).defaultText(), value));
  }

  @Test
  public void itHasWhatTheFileAndTheOverridesLeaveOpen() throws Exception {
    Files.writeString(
        conf,
        """
        milena { remote.port = 1, stop-timeout = 1s, http.names = conf }
        milena.broker { num.partitions = 5, node.id = 1, broker.rack = conf }
        akka.loglevel = INFO
        """);
    Files.writeString(properties, "node.id=1\nnum.partitions=2\nmilena.remote.port=2");
    Settings settings =
        Settings.read(properties, Map.of(PATH, conf.toString(), "milena.http.names", "set"));
    assertEquals(
        Map.of("node.id", "1", "num.partitions", "2", "broker.rack", "conf"),
        settings.brokerSettings());
    assertEquals(2, settings.config().getInt("milena.remote.port"));
    assertEquals("set", settings.config().getString("milena.http.names"));
    assertEquals("1s", settings.config().getString("milena.stop-timeout"));
    assertEquals("INFO", settings.config().getString("milena.akka.loglevel"));
    String why = " in application.conf has no effect: " + properties + " sets it";
    assertEquals(List.of("milena.remote.port" + why, "num.partitions" + why), settings.warnings());
  }

  @Test
  public void oneThatDescribesANodeIsNeverMixedWithAnotherFile() throws Exception {
    Files.writeString(conf, "milena.broker { process.roles = broker, broker.rack = conf }");
    assertEquals(
        Map.of("process.roles", "broker", "broker.rack", "conf"),
        Settings.read(conf, installed).brokerSettings());
    Settings other = Settings.read(properties, installed);
    assertEquals(Settings.read(properties, Map.of()).brokerSettings(), other.brokerSettings());
    assertEquals(List.of(), other.warnings());
    assertEquals(Map.of(), Settings.of(installed).brokerSettings());
  }

  @Test
  public void itNeedsTheStandardFileUnlessTheOverridesDescribeTheNode() throws Exception {
    Files.delete(properties);
    assertEquals(
        "There is no " + properties + ": name the settings file with --config.",
        Assert.assertThrows(StartFailure.class, () -> Settings.read(conf, installed)).getMessage());
    assertEquals(
        Map.of("process.roles", "broker"),
        Settings.read(conf, Map.of(PATH, conf.toString(), "process.roles", "broker"))
            .brokerSettings());
  }

  @Test
  public void aProgramsOwnAkkaSettingsDoNotReachItsNode() throws Exception {
    Files.writeString(conf, "akka.loglevel = DEBUG");
    assertEquals(own(Settings.of(Map.of())), own(Settings.read(conf, Map.of())));
  }

  @Test
  public void aMistakeIsOneLine() throws Exception {
    for (String wrong :
        List.of(
            "milena.http.listener = 127.0.0.1:9404",
            "milena.broker.broker.rack = ${NO_SUCH_VARIABLE}",
            "milena.raft-dispatcher.throughput = many",
            "akka.loglevel = LOUD")) {
      Files.writeString(conf, "# The first line.\n" + wrong);
      String rejection =
          Assert.assertThrows(StartFailure.class, () -> Settings.read(conf, installed))
              .getMessage();
      assertTrue(rejection, rejection.matches(".*application.conf: 2: .*"));
    }
    for (String wrong :
        List.of(
            "milena.stop-timeout = soon",
            "milena.jmx = perhaps",
            "milena.http { listener = \"127.0.0.1:0\", write = perhaps }",
            "milena.broker.message.max.bytes = many",
            "akka.cluster.gossip-interval = often")) {
      Files.writeString(conf, wrong);
      List<String> problems = SettingsCheck.of(Settings.read(conf, installed)).problems();
      assertEquals(wrong, 1, problems.size());
      assertEquals(wrong, 1, problems.get(0).lines().count());
    }
  }

  @Test
  public void aMistypedNameIsAWarning() throws Exception {
    Files.writeString(conf, "milena.http.listner = \"127.0.0.1:9404\"");
    assertEquals(
        List.of("milena.http.listner is unknown and ignored. Did you mean milena.http.listener?"),
        Settings.read(conf, installed).warnings());
  }

  /** The effective values, so that a default that is spelled out makes no difference. */
  private static List<Object> own(Settings settings) {
    return List.of(
        settings.local().with(PATH, ""),
        settings.config().getObject("milena").entrySet().stream()
            .filter(each -> each.getKey().matches("akka|metadata-.*|.*-dispatcher"))
            .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().unwrapped())));
  }
}
