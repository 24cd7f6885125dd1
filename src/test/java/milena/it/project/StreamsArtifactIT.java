package milena.it.project;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import milena.it.client.LeanStreamsIT;
import milena.it.client.LeanStreamsProgram;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.testing.Linkage;
import milena.testing.Slow;
import milena.testkit.DisposableBroker;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Checks the artifacts on the class paths that Maven resolves for typical applications. */
@Category(Slow.class)
public class StreamsArtifactIT extends JUnitSuite {
  @ClassRule public static final UserBuilds BUILDS = new UserBuilds();

  private static final int ALPAKKA_JARS = 14;
  private static final long ALPAKKA_BYTES = 39_000_000;
  private static final String STREAMS = "io.milena:milena-streams:${milena.version}";
  private static final String MILENA = "io.milena:milena:${milena.version}";
  private static final String BOM_2_6 = "com.typesafe.akka:akka-bom_2.13:2.6.21";
  private static final String OLD_LOGBACK = "ch.qos.logback:logback-classic:1.2.13";
  private static final String SERIALIZER =
      "com.typesafe.akka:akka-serialization-jackson_2.13:2.8.5";

  private enum Application {
    PLAIN(STREAMS),
    AKKA_2_6(BOM_2_6, STREAMS, OLD_LOGBACK),
    AKKA_2_6_SHARDING(
        BOM_2_6, STREAMS, "com.typesafe.akka:akka-cluster-sharding-typed_2.13:2.6.21"),
    MIXED_AKKA(STREAMS, "com.typesafe.akka:akka-stream_2.13:2.6.21"),
    KAFKA_3_3(STREAMS, "org.apache.kafka:kafka-clients:3.3.2"),
    NODE_KAFKA_3_9(MILENA, "org.apache.kafka:kafka-clients:3.9.2"),
    NODE_AKKA_2_6(BOM_2_6, MILENA),
    NODE_MIXED_AKKA(
        MILENA,
        "com.typesafe.akka:akka-stream_2.13:2.6.21",
        "com.typesafe.akka:akka-actor_2.13:2.8.5"),
    NODE_BEFORE_SERIALIZER(MILENA, SERIALIZER),
    NODE_AFTER_SERIALIZER(SERIALIZER, MILENA),
    NODE_MIXED_JACKSON("com.fasterxml.jackson.core:jackson-databind:2.19.2", MILENA),
    NODE_NEW_AGRONA("org.agrona:agrona:2.2.4", MILENA),
    NODE_OLD_LOGBACK(OLD_LOGBACK, MILENA);

    private final List<String> dependencies;

    Application(String... dependencies) {
      this.dependencies = List.of(dependencies);
    }

    String classPath() throws IOException {
      return Files.readString(BUILDS.home().resolve(name()).resolve("classpath"));
    }

    List<File> jars() throws IOException {
      return Stream.of(classPath().split(File.pathSeparator)).map(File::new).toList();
    }

    StockTool run(Class<?> main, String... arguments) throws IOException {
      String classPath = classPath() + File.pathSeparator + BUILDS.home().resolve("classes");
      return StockTool.run(
          "", TestBroker.kafkaCommand(List.of("-Xmx256m"), classPath, main.getName(), arguments));
    }
  }

  @BeforeClass
  public static void resolve() throws Exception {
    StringBuilder modules = new StringBuilder();
    for (Application each : Application.values()) {
      modules.append("<module>" + each + "</module>");
      writePom(
          BUILDS.home().resolve(each.name()),
          "<dependencyManagement>"
              + dependencies(each, true)
              + "</dependencyManagement>"
              + dependencies(each, false));
    }
    writePom(BUILDS.home(), "<packaging>pom</packaging><modules>" + modules + "</modules>");
    List<String> maven =
        BUILDS.mavenCommand(
            "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath");
    maven.add("-Dmdep.outputFile=classpath");
    BUILDS.run(BUILDS.home(), maven);
    // The programs must not see the tests' configuration of Akka and Logback.
    Files.createSymbolicLink(
        Files.createDirectory(BUILDS.home().resolve("classes")).resolve("milena"),
        TestBroker.PROJECT.resolve("target/test-classes/milena"));
  }

  @Test
  public void itIsAtMostAFifthHeavierThanAlpakka() throws IOException {
    List<File> jars = Application.PLAIN.jars();
    long bytes = jars.stream().mapToLong(File::length).sum();
    System.out.printf("milena-streams needs %d jars of %d bytes%n", jars.size(), bytes);
    assertTrue(jars.toString(), jars.size() <= ALPAKKA_JARS * 1.2);
    assertTrue(bytes + " bytes", bytes <= ALPAKKA_BYTES * 1.2);
  }

  @Test
  public void itHasNoBrokerAndNoLoggingBackend() throws IOException {
    String allowed =
        "milena/(streams/.*|client/.*|(common|common/threads|record)/[^/]*)|reference.conf|META-INF/[A-Z.]+";
    assertEquals(
        List.of(),
        files("milena-streams").stream().filter(name -> !name.matches(allowed)).toList());
    try (URLClassLoader loader = loader(Application.PLAIN)) {
      assertNull(loader.getResource("META-INF/services/org.slf4j.spi.SLF4JServiceProvider"));
      assertNull(loader.getResource("org/slf4j/impl/StaticLoggerBinder.class"));
      assertNull(loader.getResource("akka/cluster/Cluster.class"));
    }
    assertTrue(files("milena").containsAll(files("milena-streams")));
  }

  @Test
  public void everyReferenceResolvesWithBothVersionsOfAkka() throws Exception {
    List<String> all =
        files("milena-streams").stream()
            .filter(name -> name.endsWith(".class"))
            .map(name -> name.substring(0, name.lastIndexOf('.')).replace('/', '.'))
            .toList();
    assertLinks(Application.AKKA_2_6_SHARDING, all);
    assertLinks(
        Application.PLAIN, all.stream().filter(name -> !name.contains(".sharding.")).toList());
  }

  @Test
  public void streamsRunWithBothVersionsOfAkka() throws Exception {
    for (Application each : List.of(Application.PLAIN, Application.AKKA_2_6)) {
      try (DisposableBroker broker = DisposableBroker.with().start()) {
        LeanStreamsIT.shareFromTheStart(broker.bootstrapServers());
        List<String> lines = each.run(LeanStreamsProgram.class, broker.bootstrapServers()).lines();
        assertTrue(
            lines.toString(), lines.containsAll(List.of("sum 50005000", "shared sum 50005000")));
      }
    }
  }

  @Test
  public void anOldKafkaLibraryIsReportedAtEachEntryPoint() throws IOException {
    String pin = "Pin org.apache.kafka:kafka-clients:4.4.0";
    assertEachFails(Application.KAFKA_3_3, pin, "connect", "consumer", "producer");
    assertEachFails(
        Application.NODE_KAFKA_3_9,
        "kafka-clients 4.4.0 or 4.3.1",
        "connect",
        "consumer",
        "producer",
        "node",
        "kit");
  }

  @Test
  public void anUnsupportedAkkaIsReported() throws IOException {
    String pin = "Pin com.typesafe.akka:akka-bom_2.13:2.8.5";
    assertEachFails(Application.NODE_AKKA_2_6, pin, "node", "kit");
    // Akka reports mixed versions itself.
    assertEachFails(Application.MIXED_AKKA, "dependency on version 2.8.5", "system");
    assertEachFails(Application.NODE_MIXED_AKKA, "dependency on version 2.8.5", "node");
  }

  /** Maven takes the Jackson of whichever dependency comes first. */
  @Test
  public void threeNodesRunBesideAkkasSerializerWithoutABom() throws IOException {
    Application.NODE_BEFORE_SERIALIZER.run(EntryPoints.class, "cluster").printed("cluster: ok");
    Application.NODE_AFTER_SERIALIZER
        .run(EntryPoints.class, "cluster", "schemas")
        .printed("cluster: ok", "schemas: ok");
  }

  /** The error breaks Akka's remoting, and the application has no logging backend. */
  @Test
  public void aFatalErrorFailsTheStartWithItsCause() throws IOException {
    Application.NODE_MIXED_JACKSON
        .run(EntryPoints.class, "cluster", "node")
        .printed(
            "cluster: milena.node.CannotStart: The node can't start: java.lang.NoSuchFieldError",
            "jackson-core 2.19.2",
            "pin com.fasterxml.jackson:jackson-bom:",
            "node: ok");
  }

  @Test
  public void aFatalErrorInTheCreationOfTheActorSystemLeavesNoThread() throws IOException {
    Application.NODE_NEW_AGRONA
        .run(EntryPoints.class, "node")
        .printed("node: milena.node.CannotStart", "agrona", "If the error names another library");
  }

  @Test
  public void anApplicationKeepsItsOwnLogging() throws IOException {
    List<String> lines =
        Application.NODE_OLD_LOGBACK.run(EntryPoints.class, "log", "node", "log").lines();
    assertTrue(lines.toString(), lines.contains("node: ok"));
    assertEquals(
        List.of("shop - hello", "shop - hello"),
        lines.stream()
            .filter(line -> line.contains("DEBUG"))
            .map(line -> line.split("DEBUG ")[1])
            .toList());
  }

  private static void assertEachFails(Application application, String message, String... calls)
      throws IOException {
    List<String> lines = application.run(EntryPoints.class, calls).lines();
    for (String call : calls) {
      assertTrue(
          call + " in " + lines,
          lines.stream().anyMatch(line -> line.startsWith(call + ": ") && line.contains(message)));
    }
  }

  private static void assertLinks(Application application, List<String> classes) throws Exception {
    try (URLClassLoader loader = loader(application)) {
      assertEquals(
          Set.of(), Linkage.problems(classes, loader, name -> name.matches("(?!java)[\\w.$]+")));
    }
  }

  private static URLClassLoader loader(Application application) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (File jar : application.jars()) {
      urls.add(jar.toURI().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private static List<String> files(String artifact) throws IOException {
    try (ZipFile jar = new ZipFile(UserBuilds.ARTIFACTS.resolve(artifact + ".jar").toFile())) {
      return jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName).toList();
    }
  }

  private static String dependencies(Application application, boolean areBoms) {
    String format =
        "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>"
            + (areBoms ? "<type>pom</type><scope>import</scope>" : "")
            + "</dependency>";
    return application.dependencies.stream()
        .filter(each -> each.contains("-bom_") == areBoms)
        .map(each -> format.formatted((Object[]) each.split(":")))
        .collect(Collectors.joining("", "<dependencies>", "</dependencies>"));
  }

  private static void writePom(Path directory, String body) throws IOException {
    Files.writeString(
        Files.createDirectories(directory).resolve("pom.xml"),
        """
        <project><modelVersion>4.0.0</modelVersion>
        <groupId>shop</groupId><artifactId>%s</artifactId><version>1</version>%s</project>
        """
            .formatted(directory.getFileName(), body));
  }
}
