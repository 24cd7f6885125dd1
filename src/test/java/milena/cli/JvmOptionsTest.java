package milena.cli;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * The JVM that the scripts start. It prints its flags and properties in place of running a node.
 */
public class JvmOptionsTest extends JUnitSuite {
  private static final String SHOW = " -XX:+PrintFlagsFinal -XshowSettings:properties -version";
  private static final String GIB = Long.toString(1L << 30);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path home;

  @Before
  public void install() throws Exception {
    home = folder.getRoot().toPath().toRealPath();
    Shell.run(Map.of(), "cp", "-Rp", Shell.PROJECT.resolve("bin"), home);
    Files.createDirectories(home.resolve("lib/tools"));
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    new JarOutputStream(Files.newOutputStream(home.resolve("milena.jar")), manifest).close();
  }

  /** The JVM says nothing when an option names a method that it lacks. */
  @Test
  public void theMethodsOfTheCipherAreCompiledEarly() throws Exception {
    String shown = node(Map.of());
    for (String method : List.of("CounterMode::crypt", "GHASH::update")) {
      String[] names = ("com.sun.crypto.provider." + method).split("::");
      assertTrue(method, shown.contains("CompileThresholdScaling," + String.join("::", names)));
      assertTrue(
          method,
          Stream.of(Class.forName(names[0]).getDeclaredMethods())
              .anyMatch(each -> each.getName().equals(names[1])));
    }
  }

  @Test
  public void startIsTunedForALongRunAndDevForAQuickStart() throws Exception {
    String start = node(Map.of());
    String dev = dev();
    assertEquals("true", flag(start, "UseG1GC"));
    assertEquals("true", flag(dev, "UseSerialGC"));
    assertEquals("15000", flag(start, "Tier4InvocationThreshold"));
    Pattern compilerOption = Pattern.compile("Inline.*command line");
    assertFalse(compilerOption.matcher(start).find());
    assertTrue(compilerOption.matcher(dev).find());
  }

  @Test
  public void onlyZgcHasItsOwnClassArchive() throws Exception {
    String archive = flag(node(Map.of()), "milena.archive");
    assertEquals(archive, flag(dev(), "milena.archive"));
    assertNotEquals(archive, flag(node(Map.of("MILENA_OPTS", "-XX:+UseZGC")), "milena.archive"));
  }

  @Test
  public void aCollectorOfTheUserReplacesOurs() throws Exception {
    for (String variable :
        List.of(
            "KAFKA_OPTS",
            "KAFKA_HEAP_OPTS",
            "KAFKA_JVM_PERFORMANCE_OPTS",
            "MILENA_OPTS",
            "JAVA_TOOL_OPTIONS")) {
      assertEquals(
          variable, "true", flag(node(Map.of(variable, "-XX:+UseSerialGC")), "UseSerialGC"));
    }
    Path file = Files.writeString(home.resolve("options"), "# ours\n-XX:+UseParallelGC\n");
    assertEquals("true", flag(node(Map.of("KAFKA_OPTS", "@" + file)), "UseParallelGC"));
    Map<String, String> forTools = Map.of("KAFKA_OPTS", "-XX:+UseG1GC" + SHOW);
    assertEquals("true", flag(Shell.run(forTools, home.resolve("bin/kafka-topics.sh")), "UseG1GC"));
  }

  @Test
  public void aNodeLoadsItsClassesWithoutAFullCollection() throws Exception {
    assertEquals(Long.toString(128 << 20), flag(node(Map.of()), "MetaspaceSize"));
    // Kafka's users often set a limit that is lower.
    String limited = node(Map.of("KAFKA_OPTS", "-XX:MaxMetaspaceSize=96m"));
    assertEquals(Long.toString(96 << 20), flag(limited, "MaxMetaspaceSize"));
  }

  @Test
  public void aHeapOfTheUserReplacesOurs() throws Exception {
    assertEquals(GIB, flag(node(Map.of()), "MaxHeapSize"));
    String share = "-XX:MaxRAM=4g -XX:MaxRAMPercentage=75";
    assertEquals(
        Long.toString(3L << 30),
        flag(node(Map.of("KAFKA_HEAP_OPTS", share, "MILENA_HEAP", "1g")), "MaxHeapSize"));
    assertEquals(
        Long.toString(2L << 30), flag(node(Map.of("MILENA_OPTS", "-Xms2g")), "InitialHeapSize"));
  }

  @Test
  public void aHeapForOtherProgramsLeavesTheNodesAlone() throws Exception {
    for (String variable : List.of("KAFKA_HEAP_OPTS", "JAVA_TOOL_OPTIONS")) {
      Map<String, String> both =
          Map.of(variable, "-Xmx256m", "MILENA_HEAP", "2g", "MILENA_OPTS", SHOW);
      String shown = Shell.run(both, home.resolve("bin/milena"), "start");
      assertEquals(variable, Long.toString(2L << 30), flag(shown, "MaxHeapSize"));
    }
    String byKafkasScript = node(Map.of("KAFKA_HEAP_OPTS", "-Xmx1g", "MILENA_HEAP", "2g"));
    assertEquals(GIB, flag(byKafkasScript, "MaxHeapSize"));
  }

  @Test
  public void aCheckKeepsOffThePortsOfTheRunningNode() throws Exception {
    String ports = "-javaagent:missing.jar -agentlib:missing -Dcom.sun.management.jmxremote.port=x";
    Shell.run(Map.of("KAFKA_OPTS", ports + SHOW), home.resolve("bin/milena"), "start", "--check");
  }

  @Test
  public void kafkasVariablesReachTheJvm() throws Exception {
    String shown =
        node(
            Map.of(
                "KAFKA_JVM_PERFORMANCE_OPTS", "-Dperformance=1",
                "KAFKA_GC_LOG_OPTS", "-Xlog:gc:file=" + home.resolve("gc.log"),
                "KAFKA_JMX_OPTS", "-Djmx=1"));
    assertTrue(shown, shown.contains("performance = 1") && shown.contains(" jmx = 1"));
    assertTrue(Files.exists(home.resolve("gc.log")));
    assertFalse("nobody could read MBeans", shown.contains("milena.jmx"));
  }

  @Test
  public void plugInsGetTheLibrariesOfKafkasBroker() throws Exception {
    Files.createDirectory(home.resolve("libs"));
    Files.createFile(home.resolve("libs/connect-file-1.jar"));
    Files.writeString(home.resolve("lib/plugins.classpath"), "tools/metrics-core-1.jar");
    Shell.script(home.resolve("jdk/bin/java"), "echo \"$@\"");
    Map<String, String> echo = Map.of("JAVA_HOME", home.resolve("jdk").toString());
    String alone = node(echo).replace(home + "/", "");
    assertTrue(alone, alone.contains(" -jar milena.jar start "));
    Files.createFile(home.resolve("libs/mine.jar"));
    String with = node(echo).replace(home + "/", "");
    assertTrue(with, with.contains(" -cp milena.jar:libs/mine.jar:lib/tools/metrics-core-1.jar "));
  }

  @Test
  public void connectGetsTheListedLibraries() throws Exception {
    Files.writeString(home.resolve("lib/connect.classpath"), "tools/jetty-1.jar");
    Files.writeString(home.resolve("lib/shared.classpath"), "./jose4j-1.jar");
    Shell.script(home.resolve("jdk/bin/java"), "echo \"$@\"");
    Map<String, String> echo = Map.of("JAVA_HOME", home.resolve("jdk").toString());
    for (String script : List.of("bin/connect-mirror-maker.sh", "bin/connect-plugin-path.sh")) {
      String shown = Shell.run(echo, home.resolve(script), "x").replace(home + "/", "");
      assertTrue(
          shown, shown.contains(" -cp lib/connect/*:lib/tools/jetty-1.jar:lib/jose4j-1.jar "));
    }
  }

  @Test
  public void aNodeGetsTheApplicationConfOfItsInstallation() throws Exception {
    String property = "milena.application-conf = ";
    assertTrue(node(Map.of()).contains(property + home.resolve("application.conf")));
    String tool = Shell.run(Map.of("KAFKA_OPTS", SHOW), home.resolve("bin/kafka-topics.sh"));
    assertFalse(tool.contains(property));

    Path packaged = Files.createDirectories(home.resolve("opt/milena"));
    Shell.run(
        Map.of(),
        "mv",
        home.resolve("bin"),
        home.resolve("lib"),
        home.resolve("milena.jar"),
        packaged);
    Path conf = Files.createDirectories(home.resolve("etc/milena")).resolve("application.conf");
    Files.createFile(conf);
    home = packaged;
    assertTrue(node(Map.of()).contains(property + conf));
  }

  private String node(Map<String, String> given) throws Exception {
    Map<String, String> variables = new HashMap<>(given);
    variables.merge("MILENA_OPTS", SHOW, String::concat);
    return Shell.run(variables, home.resolve("bin/kafka-server-start.sh"), "server.properties");
  }

  private String dev() throws Exception {
    return Shell.run(Map.of("MILENA_OPTS", SHOW), home.resolve("bin/milena"), "dev");
  }

  private static String flag(String shown, String name) {
    return shown.replaceFirst("(?s).* " + name + " +:?= (\\S+).*", "$1");
  }
}
