package milena.it.project;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import milena.it.fixture.Installed;
import milena.it.fixture.TestBroker;
import milena.testing.Extended;
import milena.testing.Slow;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Builds the projects in src/test/projects. */
@Category(Slow.class)
public class ProjectsIT extends JUnitSuite {
  @ClassRule public static final UserBuilds BUILDS = new UserBuilds();

  private static final Path PROJECTS = TestBroker.PROJECT.resolve("src/test/projects");

  @Test
  public void theKitWorksWithEachProjectsOwnLibraries() throws Exception {
    maven(List.of("junit5", "client"));
  }

  @Test
  public void threeNodesRunInsideApplications() throws Exception {
    maven(List.of("sharding", "embedding"));
  }

  @Test
  public void gradleBuildsTheShardedApplication() throws Exception {
    gradle("sharding", "StockTest");
  }

  @Test
  @Category(Extended.Gradle.class)
  public void gradleBuildsTheSpringBootApplication() throws Exception {
    gradle("embedding", "BillsTest");
  }

  @Test
  @Category(Extended.Gradle.class)
  public void gradleFindsTheKitAndTheStreams() throws Exception {
    gradle("junit5", "FirstTest");
    gradle("sharding", "StockTest", "-Pconnect");
  }

  @Test
  @Category(Extended.Projects.class)
  public void theKitWorksWithOtherFrameworks() throws Exception {
    maven(List.of("junit4", "boot3", "boot4", "akka", "pekko"));
  }

  @Test
  @Category(Extended.Projects.class)
  public void theAnnotationReplacesEmbeddedKafka() throws Exception {
    maven(List.of("embedded3", "embedded4"));
  }

  /** The versions are those that earlier releases told their users to pin. */
  @Test
  @Category(Extended.Embedded.class)
  public void theSameTestsPassWithTheBrokerInsideTheJvm() throws Exception {
    maven(
        List.of("junit5", "junit4", "boot3", "streams"),
        "-Dmilena.artifact=milena",
        "-Dkafka.version=4.3.1",
        "-Dnetty.version=4.2.22.Final");
  }

  /** Gradle uses Maven Central itself, because Maven's repository lacks Gradle's metadata. */
  private static void gradle(String name, String test, String... options) throws Exception {
    Installed.require("gradle", "--version");
    Path project = copyOfProjects().resolve(name);
    List<String> command =
        new ArrayList<>(
            List.of(
                "gradle",
                "--no-daemon",
                "-Dorg.gradle.jvmargs=" + UserBuilds.BRIEF_JVM,
                "-Dmaven.repo.local=" + BUILDS.repository(),
                "-Pmilena.version=" + BUILDS.version(),
                "test",
                "--tests=" + test));
    command.addAll(List.of(options));
    BUILDS.run(project, command);
    assertTrue(Files.exists(project.resolve("build/test-results/test/TEST-shop." + test + ".xml")));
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
