package milena.it.project;

import static org.junit.Assert.assertTrue;
import static org.junit.Assume.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.it.fixture.Installed;
import milena.it.fixture.TestBroker;
import milena.testing.Extended;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Builds the projects in src/test/projects. */
@Category(Extended.class)
public class ProjectsIT extends JUnitSuite {
  @ClassRule public static final UserBuilds BUILDS = new UserBuilds();

  private static final Path PROJECTS = TestBroker.PROJECT.resolve("src/test/projects");
  private static final List<String> ALL =
      List.of("junit5", "junit4", "boot3", "boot4", "akka", "pekko", "client");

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
    BUILDS.run(project, BUILDS.mavenCommand("test-compile"));
    BUILDS.run(
        project,
        List.of(
            "gradle",
            "--offline",
            "--no-daemon",
            "--gradle-user-home=" + BUILDS.home().resolve("gradle"),
            "-Dorg.gradle.jvmargs=" + UserBuilds.BRIEF_JVM,
            "-Dmaven.repo.local=" + BUILDS.repository(),
            "-Pmilena.version=" + BUILDS.version(),
            "test",
            "--tests=FirstTest"));
    assertTrue(Files.exists(project.resolve("build/test-results/test/TEST-shop.FirstTest.xml")));
  }

  private static void maven(List<String> projects, String... options) throws Exception {
    List<String> command = BUILDS.mavenCommand("test");
    command.addAll(List.of("--fail-at-end", "--projects", String.join(",", projects)));
    command.addAll(List.of("-DfailIfNoTests", "-DargLine=" + UserBuilds.BRIEF_JVM));
    command.addAll(List.of(options));
    BUILDS.run(copyOfProjects(), command);
  }

  private static Path copyOfProjects() throws IOException {
    Path copy = Files.createTempDirectory(BUILDS.home(), "projects");
    try (Stream<Path> all = Files.walk(PROJECTS)) {
      for (Path each : all.skip(1).toList()) {
        Files.copy(each, copy.resolve(PROJECTS.relativize(each)));
      }
    }
    return copy;
  }
}
