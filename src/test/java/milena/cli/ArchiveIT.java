package milena.cli;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.node.FreePorts;
import milena.testing.Slow;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.rules.Timeout;
import org.scalatestplus.junit.JUnitSuite;
import org.yaml.snakeyaml.Yaml;

/** The archive, unpacked into a folder of its own and used through Apache Kafka's scripts. */
@Category(Slow.class)
public class ArchiveIT extends JUnitSuite {
  private static final String ID = "5L6g3nShT-eMCtK--X86sw";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Rule public final Timeout timeout = Timeout.seconds(600);

  private Path home;
  private String server;

  @Before
  public void unpack() throws Exception {
    home = folder.newFolder("opt milena").toPath();
    String archive = Shell.built("", "milena-*.tar.gz").toString();
    run("", List.of("tar", "xzf", archive, "--strip-components=1", "-C", home.toString()));
    int port = FreePorts.withOffsets(0, 1);
    server = "127.0.0.1:" + port;
    Path settings = home.resolve("config/server.properties");
    Files.writeString(
        settings,
        Files.readString(settings)
            .replace("127.0.0.1:9092", server)
            .replace("127.0.0.1:9093", "127.0.0.1:" + (port + 1)));
  }

  @After
  public void stopWhatIsLeft() throws Exception {
    ProcessBuilder stop = new ProcessBuilder(home.resolve("bin/kafka-server-stop.sh").toString());
    stop.environment().put("SIGNAL", "KILL");
    stop.start().waitFor();
  }

  @Test
  public void kafkasScriptsRunANodeAndItsTools() throws Exception {
    String user = "SCRAM-SHA-512=[name=alice,password=secret]";
    script("storage", "", "format", "--standalone", "-t", ID, "-c", settings(), "-S", user);
    script("server-start", "", "-daemon", settings());
    awaitLine(" is up ");
    String to = "--bootstrap-server=" + server;
    assertEquals("Cluster ID: " + ID + "\n", script("cluster", "", "cluster-id", to));
    String users = script("configs", "", to, "--describe", "--entity-type", "users");
    assertTrue(users, users.contains("'alice' are SCRAM-SHA-512"));
    script("topics", "", to, "--create", "--topic", "t");
    script("console-producer", "a\nb\n", to, "--topic", "t");
    String[] reading = {to, "--topic=t", "--from-beginning", "--max-messages=2"};
    assertEquals("a\nb\n", script("console-consumer", "", reading));
    awaitLine("Made " + home);
    script("server-stop", "", "--node-id=1");
    awaitLine("has stopped");
    String loaded =
        Shell.run(
            Map.of("MILENA_OPTS", "-Xlog:class+load"),
            home.resolve("bin/milena"),
            "start",
            "--check");
    assertTrue(
        "the archive of classes is used, though its folder's name has a space",
        loaded.contains("milena.cli.Launch source: shared objects file"));
    home = Files.move(home, home.resolveSibling("moved"));
    Process node =
        new ProcessBuilder(home.resolve("bin/milena").toString(), "start")
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("logs/kafkaServer.out").toFile())
            .start();
    awaitLine(" is up ");
    script("server-stop", "");
    assertEquals(0, node.waitFor());
  }

  @Test
  public void theComposeFilesHaveValidSettingsForTheEntryPoint() throws Exception {
    assertTrue(Files.exists(home.resolve("Dockerfile")));
    for (String file : List.of("compose.yaml", "compose.three-nodes.yaml")) {
      Map<String, Map<String, Map<String, Map<String, String>>>> compose =
          new Yaml().load(Files.readString(home.resolve(file)));
      Map<String, String> last =
          new TreeMap<>(compose.get("services")).lastEntry().getValue().get("environment");
      Path settings = home.resolve("compose.properties");
      Files.writeString(settings, Shell.run(last, home.resolve("deploy/image/settings"), home));
      String checked =
          Shell.run(
              Map.of(),
              home.resolve("bin/milena"),
              "start",
              "--check",
              "--config",
              settings,
              "--set",
              "log.dirs=" + home.resolve("data"));
      assertEquals(checked, 1, checked.lines().count());
    }
  }

  @Test
  public void connectCopiesAFileAndPrometheusAgentShowsIt() throws Exception {
    int port = FreePorts.withOffsets(0);
    Path rules = Shell.PROJECT.resolve("src/test/resources/milena/cli/jmx-exporter.yml");
    Path agent = Shell.built("test-plugins", "jmx_prometheus_javaagent-*.jar");
    Shell.run(
        Map.of(
            "KAFKA_OPTS",
            "-XX:+UseG1GC -javaagent:%s=127.0.0.1:%d:%s".formatted(agent, port, rules)),
        home.resolve("bin/kafka-server-start.sh"),
        "-daemon",
        settings(),
        "--override=log.dirs=" + home.resolve("data"),
        "--override",
        "node.id=7");
    awaitLine(" is up ");
    Files.writeString(home.resolve("test.txt"), "a\nb\n");
    Files.writeString(
        home.resolve("config/connect-standalone.properties"),
        "bootstrap.servers=%s\nlisteners=http://127.0.0.1:0\noffset.storage.file.filename=offsets\n"
            .formatted(server),
        StandardOpenOption.APPEND);
    Process worker =
        new ProcessBuilder(
                home.resolve("bin/connect-standalone.sh").toString(),
                "config/connect-standalone.properties",
                "config/connect-file-source.properties",
                "config/connect-file-sink.properties")
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("logs/connect.out").toFile())
            .start();
    try {
      await(home.resolve("test.sink.txt"), "a\nb\n");
    } finally {
      worker.destroyForcibly().waitFor();
    }
    URL metrics = URI.create("http://127.0.0.1:" + port + "/metrics").toURL();
    String page = "";
    while (!page.contains(
        "kafka_log_log_logendoffset{partition=\"0\",topic=\"connect-test\"} 2.0")) {
      TimeUnit.MILLISECONDS.sleep(200);
      try (InputStream in = metrics.openStream()) {
        page = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
    }
    assertTrue(page, page.contains("kafka_server_replicamanager_leadercount "));
    assertFalse("boards would count it twice", page.contains("kafka_log_log_size{topic="));

    Shell.run(Map.of("SIGNAL", "QUIT"), home.resolve("bin/kafka-server-stop.sh"), "--node-id=7");
    awaitLine("Full thread dump");
  }

  /** One test, since unpacking takes longer than all of these. */
  @Test
  public void whatNeedsNoNodeWorks() throws Exception {
    assertTheStartScriptExplainsItself();
    assertEveryScriptFindsItsClass();
    assertListedJarsExist("connect", "kafka|connect");
    assertListedJarsExist("shared", "kafka|netty|akka");
    assertListedJarsExist("plugins", "connect|jetty|jersey");
    assertOnlyTheJarThatRunsNamesItsLibraries();
  }

  private void assertTheStartScriptExplainsItself() throws Exception {
    assertTrue(script("server-start", "", "--help").startsWith("Usage: "));
    assertEquals(AppInfoParser.getVersion() + "\n", script("server-start", "", "--version"));
  }

  private void assertEveryScriptFindsItsClass() throws Exception {
    try (URLClassLoader tools = librariesIn("lib/tools", "lib");
        URLClassLoader connect = librariesIn("lib/connect", "lib/tools", "lib");
        Stream<Path> scripts = Files.list(home.resolve("bin"))) {
      for (Path script : scripts.toList()) {
        Matcher named =
            Pattern.compile("(\\S+\\.[A-Z]\\w+) \"\\$@\"").matcher(Files.readString(script));
        if (named.find()) {
          boolean isConnects = script.getFileName().toString().startsWith("connect-");
          (isConnects ? connect : tools)
              .loadClass(named.group(1))
              .getMethod("main", String[].class);
        }
      }
    }
  }

  private void assertListedJarsExist(String list, String foreignNames) throws Exception {
    for (String name : Files.readString(home.resolve("lib/" + list + ".classpath")).split(":")) {
      assertTrue(name, Files.isRegularFile(home.resolve("lib").resolve(name)));
      assertFalse(name, name.matches(".*/(" + foreignNames + ").*"));
    }
  }

  private URLClassLoader librariesIn(String... directories) throws Exception {
    List<URL> jars = new ArrayList<>();
    for (String name : directories) {
      try (Stream<Path> files = Files.list(home.resolve(name))) {
        for (Path jar : files.filter(Files::isRegularFile).toList()) {
          jars.add(jar.toUri().toURL());
        }
      }
    }
    return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private void assertOnlyTheJarThatRunsNamesItsLibraries() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    assertTrue(run("", List.of(java, "-jar", "milena.jar", "version")).startsWith("Milena "));
    try (JarFile forProjects = new JarFile(Shell.built("artifacts", "milena.jar").toFile())) {
      assertNull(forProjects.getManifest().getMainAttributes().getValue("Class-Path"));
    }
  }

  private String settings() {
    return home.resolve("config/server.properties").toString();
  }

  /** Runs {@code bin/kafka-NAME.sh} to its end, and returns its standard output. */
  private String script(String name, String input, String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(home.resolve("bin/kafka-" + name + ".sh").toString());
    command.addAll(List.of(arguments));
    return run(input, command);
  }

  private String run(String input, List<String> command) throws Exception {
    Path in = Files.writeString(folder.getRoot().toPath().resolve("in"), input);
    Path out = folder.getRoot().toPath().resolve("out");
    Process process =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assertEquals(command.toString(), 0, process.waitFor());
    return Files.readString(out);
  }

  /** Waits for a line in the log of the node. */
  private void awaitLine(String holding) throws Exception {
    await(home.resolve("logs/kafkaServer.out"), holding);
  }

  private static void await(Path log, String holding) throws Exception {
    while (!Files.exists(log) || !Files.readString(log).contains(holding)) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }
}
