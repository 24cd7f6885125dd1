package milena.it.project;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.xml.xpath.XPathFactory;
import milena.it.fixture.TestBroker;
import milena.testing.Programs;
import milena.testkit.process.Folders;
import org.junit.rules.ExternalResource;
import org.xml.sax.InputSource;

/**
 * Runs builds outside the checkout, against the artifacts of this build. They get a Maven
 * repository of their own, which links to the user's for all but Milena.
 */
final class UserBuilds extends ExternalResource {
  static final Path ARTIFACTS = TestBroker.PROJECT.resolve("target/artifacts");
  static final String BRIEF_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  /** A first build fetches two releases of Spring Boot. */
  private static final int LIMIT_MINUTES = 10;

  private Path home;
  private Path repository;
  private String version;

  @Override
  protected void before() throws Exception {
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
    install("milena-streams", ARTIFACTS.resolve("milena-streams.pom"));
    install("milena-bom", ARTIFACTS.resolve("milena-bom.pom"));
  }

  @Override
  protected void after() {
    Folders.delete(home);
  }

  Path home() {
    return home;
  }

  Path repository() {
    return repository;
  }

  String version() {
    return version;
  }

  /** The Maven that runs this test, with its settings. */
  List<String> mavenCommand(String goal) {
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

  void run(Path directory, List<String> command) throws Exception {
    Path output = Files.createTempFile(home, "output", null);
    ProcessBuilder builder =
        Programs.command(command)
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

  private static void linkAllBut(String spared, Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> all = Files.list(from)) {
      for (Path each : all.filter(path -> !path.endsWith(spared)).toList()) {
        Files.createSymbolicLink(to.resolve(each.getFileName()), each.toAbsolutePath());
      }
    }
  }

  private void install(String artifact, Path pom) throws IOException {
    Path directory = repository.resolve(Path.of("io", "milena", artifact, version));
    Files.createDirectories(directory);
    Files.copy(pom, directory.resolve(artifact + "-" + version + ".pom"));
    Path jar = ARTIFACTS.resolve(artifact + ".jar");
    if (Files.exists(jar)) {
      Files.copy(jar, directory.resolve(artifact + "-" + version + ".jar"));
    }
  }
}
