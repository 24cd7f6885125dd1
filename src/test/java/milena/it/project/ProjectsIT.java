package milena.it.project;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;
import static org.junit.Assume.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.xml.xpath.XPathFactory;
import milena.it.fixture.Installed;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import milena.testkit.process.Folders;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;
import org.xml.sax.InputSource;

/**
 * Builds the projects in src/test/projects outside the checkout, against the artifacts of this
 * build. They get a Maven repository of their own, which links to the user's for all but Milena.
 */
@Category(Slow.class)
public class ProjectsIT extends JUnitSuite {
  private static final Path PROJECTS = TestBroker.PROJECT.resolve("src/test/projects");
  private static final Path ARTIFACTS = TestBroker.PROJECT.resolve("target/artifacts");
  private static final List<String> ALL =
      List.of("junit5", "junit4", "boot3", "boot4", "akka", "pekko");
  private static final String BRIEF_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  /** A first build fetches two releases of Spring Boot. */
  private static final int LIMIT_MINUTES = 10;

  private static Path home;
  private static Path repository;
  private static String version;

  @BeforeClass
  public static void install() throws Exception {
    home = Files.createTempDirectory("milena-projects");
    repository = home.resolve("repository");
    Path users =
        Path.of(
            System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
    linkAllBut("io", users, repository);
    linkAllBut("milena", users.resolve("io"), repository.resolve("io"));
    Path pom = TestBroker.PROJECT.resolve("pom.xml");
    version =
        XPathFactory.newDefaultInstance()
            .newXPath()
            .evaluate("/*/*[name()='version']", new InputSource(pom.toUri().toString()));
    install("milena", pom);
    install("milena-test", ARTIFACTS.resolve("milena-test.pom"));
  }

  @AfterClass
  public static void delete() {
    Folders.delete(home);
  }

  @Test
  public void allWorkWithTheirOwnLibraries() throws Exception {
    maven(ALL);
  }

  @Test
  public void theAnnotationReplacesEmbeddedKafka() throws Exception {
    maven(List.of("embedded3", "embedded4"));
  }

  /** The versions are those that earlier releases told their users to pin. */
  @Test
  public void theSameTestsPassWithTheBrokerInsideTheJvm() throws Exception {
    maven(
        List.of("junit5", "junit4", "boot3", "streams"),
        "-Dmilena.artifact=milena",
        "-Dkafka.version=4.3.1",
        "-Dnetty.version=4.2.22.Final");
  }

  /** Each project's OrdersTest uses nothing but clients. */
  @Test
  public void ordersTestsPassAgainstApacheKafka() throws Exception {
    assumeTrue("needs -Dbroker=kafka", TestBroker.isApacheKafka());
    try (TestBroker kafka = TestBroker.start(Map.of())) {
      maven(
          ALL,
          "-Dtest=OrdersTest",
          "-Dapache.kafka=" + kafka.bootstrapServers(),
          "-Dspring.kafka.producer.bootstrap-servers=" + kafka.bootstrapServers(),
          "-Dspring.kafka.consumer.bootstrap-servers=" + kafka.bootstrapServers());
    }
  }

  @Test
  public void gradleFindsTheKit() throws Exception {
    assumeTrue("Gradle is not installed.", Installed.isPresent("gradle", "--version"));
    // Maven fetches the libraries, since only it knows the user's mirror.
    Path project = copyOfProjects().resolve("junit5");
    run(project, mavenCommand("test-compile"));
    run(
        project,
        List.of(
            "gradle",
            "--offline",
            "--no-daemon",
            "--gradle-user-home=" + home.resolve("gradle"),
            "-Dorg.gradle.jvmargs=" + BRIEF_JVM,
            "-Dmaven.repo.local=" + repository,
            "-Pmilena.version=" + version,
            "test",
            "--tests=FirstTest"));
    assertTrue(Files.exists(project.resolve("build/test-results/test/TEST-shop.FirstTest.xml")));
  }

  private static void maven(List<String> projects, String... options) throws Exception {
    List<String> command = mavenCommand("test");
    command.addAll(List.of("--fail-at-end", "--projects", String.join(",", projects)));
    command.addAll(List.of("-DfailIfNoTests", "-DargLine=" + BRIEF_JVM));
    command.addAll(List.of(options));
    run(copyOfProjects(), command);
  }

  /** The Maven that runs this test, with its settings. */
  private static List<String> mavenCommand(String goal) {
    String maven = System.getProperty("maven.home");
    List<String> command = new ArrayList<>(List.of(maven == null ? "mvn" : maven + "/bin/mvn"));
    command.addAll(
        List.of("-B", "-ntp", "-Dmaven.repo.local=" + repository, "-Dmilena.version=" + version));
    String settings = System.getProperty("maven.settings");
    if (settings != null && Files.exists(Path.of(settings))) {
      command.addAll(List.of("--settings", settings));
    }
    command.add(goal);
    return command;
  }

  private static void run(Path directory, List<String> command) throws Exception {
    Path output = Files.createTempFile(home, "output", null);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("XDG_CACHE_HOME", home.resolve("cache").toString());
    environment.merge("MAVEN_OPTS", BRIEF_JVM, (users, ours) -> users);
    Process build = builder.start();
    try {
      boolean hasEnded = build.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES);
      assertTrue("It takes too long:\n" + Files.readString(output), hasEnded);
      assertEquals(Files.readString(output), 0, build.exitValue());
    } finally {
      build.descendants().forEach(ProcessHandle::destroyForcibly);
      build.destroyForcibly();
    }
  }

  private static Path copyOfProjects() throws IOException {
    Path copy = Files.createTempDirectory(home, "projects");
    try (Stream<Path> all = Files.walk(PROJECTS)) {
      for (Path each : all.skip(1).toList()) {
        Files.copy(each, copy.resolve(PROJECTS.relativize(each)));
      }
    }
    return copy;
  }

  private static void linkAllBut(String spared, Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> all = Files.list(from)) {
      for (Path each : all.filter(path -> !path.endsWith(spared)).toList()) {
        Files.createSymbolicLink(to.resolve(each.getFileName()), each.toAbsolutePath());
      }
    }
  }

  private static void install(String artifact, Path pom) throws IOException {
    Path folder = repository.resolve(Path.of("io", "milena", artifact, version));
    Files.createDirectories(folder);
    Files.copy(pom, folder.resolve(artifact + "-" + version + ".pom"));
    Files.copy(
        ARTIFACTS.resolve(artifact + ".jar"), folder.resolve(artifact + "-" + version + ".jar"));
  }
}
