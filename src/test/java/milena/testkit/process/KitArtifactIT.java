package milena.testkit.process;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.registry.RegistryCalls;
import milena.schemas.core.format.Framing;
import milena.testing.Slow;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.After;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The jar of {@code milena-test}, alone on a program's class path. */
@Category(Slow.class)
public class KitArtifactIT extends JUnitSuite {
  private static final String JAR = "target/artifacts/milena-test.jar";

  @ClassRule public static final TemporaryFolder HOME = new TemporaryFolder();
  @Rule public final TemporaryFolder temporary = new TemporaryFolder();
  private final List<Process> programs = new ArrayList<>();

  /** The first run of a machine unpacks the bundle and makes the class-data archive. */
  @BeforeClass
  public static void runOnce() throws Exception {
    Path classes =
        Files.createDirectories(HOME.getRoot().toPath().resolve("classes/milena/testkit/process"));
    Files.copy(
        Path.of("target/test-classes/milena/testkit/process/Tester.class"),
        classes.resolve("Tester.class"));
    Process first = start(HOME.newFolder());
    assertAddress(ask(first, "broker"));
    Await.until(
        "there is an archive",
        () -> {
          File[] bundles = cache().listFiles(File::isDirectory);
          return bundles[0].list((directory, name) -> name.endsWith(".jsa")).length == 1;
        });
    first.getOutputStream().close();
    assertEquals(0, first.waitFor());
  }

  private static File cache() {
    return new File(HOME.getRoot(), "milena/test");
  }

  private static Process start(File temporary) throws IOException {
    ProcessBuilder command =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                JAR + File.pathSeparator + new File(HOME.getRoot(), "classes"),
                Tester.class.getName())
            .redirectError(Redirect.INHERIT);
    command.environment().put("XDG_CACHE_HOME", HOME.getRoot().toString());
    return command.start();
  }

  private Process start() throws IOException {
    programs.add(start(temporary.getRoot()));
    return programs.get(programs.size() - 1);
  }

  @After
  public void endPrograms() {
    for (Process program : programs) {
      List<ProcessHandle> children = program.children().toList();
      program.destroyForcibly();
      children.forEach(KitArtifactIT::awaitEnd);
    }
  }

  private static String ask(Process program, String line) throws IOException {
    program.outputWriter().append(line).append('\n').flush();
    return program.inputReader().readLine();
  }

  private static void assertAddress(String response) {
    assertTrue(response, response.matches("(127\\.0\\.0\\.1:\\d+,?)+"));
  }

  private static ProcessHandle childOf(Process program) {
    List<ProcessHandle> children = program.children().toList();
    assertEquals(children.toString(), 1, children.size());
    return children.get(0);
  }

  /** An orphan that has ended counts as alive where nobody collects it, but has no command. */
  private static void awaitEnd(ProcessHandle process) {
    Await.until(
        "the nodes' process has exited",
        () -> !process.isAlive() || process.info().command().isEmpty());
  }

  private List<String> temporaryFiles() throws IOException {
    try (Stream<Path> files = Files.list(temporary.getRoot().toPath())) {
      return files.map(Path::toString).toList();
    }
  }

  @Test
  public void theSchemaRegistryNeedsNoLibraryOfTheTest() throws Exception {
    Process program = start();
    String[] urls = ask(program, "schemas").split(" ");
    assertEquals(urls[0], urls[1]);
    int id = new RegistryCalls(urls[0]).register("orders-value", Map.of("schema", "\"string\""));
    Map<String, Object> properties = Map.of("bootstrap.servers", ask(program, "address"));
    try (var producer =
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer
          .send(new ProducerRecord<>("orders", Framing.withPrefix(id, new byte[] {2, 'a'})))
          .get();
    }
    assertEquals("\"a\"", ask(program, "decode"));
  }

  @Test
  public void theKitNeedsOnlyTheJdkAndTheTestsOwnFrameworks() throws IOException {
    try (JarFile jar = new JarFile(JAR)) {
      JavaClasses shipped = new ClassFileImporter().importJar(jar);
      List<String> missing =
          shipped.stream()
              .filter(type -> type.getPackageName().startsWith("milena.testkit"))
              .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
              .filter(
                  needed -> {
                    String name = needed.getTargetClass().getBaseComponentType().getName();
                    // It is loaded only with spring-kafka-test, which brings kafka-clients.
                    boolean hasClients =
                        needed.getOriginClass().getName().contains(".SpringEmbeddedBroker");
                    return !shipped.contain(name)
                        && !(hasClients && name.startsWith("org.apache.kafka."))
                        && !name.matches("\\w+|(java|org\\.junit|org\\.springframework)\\..*");
                  })
              .map(needed -> needed.getDescription())
              .toList();
      assertEquals(List.of(), missing);
    }
  }

  @Test
  public void aKilledTestLeavesNeitherProcessNorFile() throws Exception {
    Process program = start();
    assertAddress(ask(program, "broker"));
    assertAddress(ask(program, "paused cluster"));
    ProcessHandle nodes = childOf(program);
    assertTrue(nodes.info().commandLine().orElseThrow().contains("-XX:SharedArchiveFile="));
    assertFalse(temporaryFiles().isEmpty());

    program.destroyForcibly();

    awaitEnd(nodes);
    assertEquals(List.of(), temporaryFiles());
  }

  @Test
  public void killedNodesAreReportedAndTheNextOnesCleanUp() throws Exception {
    Process program = start();
    assertAddress(ask(program, "broker"));
    List<String> abandoned = temporaryFiles();
    ProcessHandle nodes = childOf(program);

    nodes.destroyForcibly();
    nodes.onExit().join();

    assertTrue(ask(program, "address").contains("The nodes' process has exited"));
    assertAddress(ask(program, "broker"));
    assertEquals(1, temporaryFiles().size());
    assertNotEquals(abandoned, temporaryFiles());
  }

  @Test
  public void theNodesOfOneTestJvmLeaveThoseOfAnotherAlone() throws Exception {
    assertAddress(ask(start(), "broker"));
    assertAddress(ask(start(), "broker"));

    assertEquals(2, temporaryFiles().size());
  }

  @Test
  public void theCacheLosesItsOldestBundleAndWhatKilledRunsHaveLeft() throws Exception {
    List<String> old = List.of("oldest", "old-1", "old-2", "old-3", "unfinished-abandoned");
    for (String name : old) {
      File directory = new File(cache(), name);
      assertTrue(directory.mkdir() && directory.setLastModified(1000L * (1 + old.indexOf(name))));
    }
    assertTrue(new File(cache(), "unfinished-now").mkdir());

    assertAddress(ask(start(), "broker"));

    assertEquals(
        Set.of("old-1", "old-2", "old-3", "unfinished-now"),
        Set.of(cache().list((any, name) -> !name.matches("\\p{XDigit}+"))));
  }

  @Test
  public void theNodesJvmMayPrintToItsStandardOutput() throws Exception {
    assertAddress(ask(start(), "broker with a GC log"));
  }

  @Test
  public void mistakesGetASentence() throws Exception {
    Process program = start();
    assertAddress(ask(program, "broker"));

    assertTrue(ask(program, "wrong setting").startsWith("milena.node.CannotStart: num.partitions"));
    assertTrue(
        ask(program, "wrong topic")
            .contains("IllegalArgumentException: Can't create the topic no spaces"));
    assertTrue(ask(program, "streams").contains("depend on milena instead of milena-test"));
    assertTrue(ask(program, "embed").contains("needs the artifact milena"));
    assertEquals("true", ask(program, "reflect"));
    assertEquals("closed", ask(program, "close twice"));
    assertTrue(ask(program, "address").contains("The broker is closed"));
  }
}
