package milena.cli;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import milena.testing.Programs;

/** Runs the project's scripts as a user's shell would. */
final class Shell {
  static final Path PROJECT =
      Path.of(System.getProperty("basedir", System.getProperty("user.dir")));

  private Shell() {}

  /** Runs a command that must succeed, with these variables. Returns all that it printed. */
  static String run(Map<String, String> variables, Object... command) throws Exception {
    ProcessBuilder builder =
        Programs.command(Stream.of(command).map(Object::toString).toList())
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.matches("(KAFKA|MILENA)_.*|CLASSPATH"));
    builder.environment().putAll(variables);
    Process process = builder.start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(builder.command() + " said: " + said, 0, process.waitFor());
    return said;
  }

  /** Writes a program for {@code sh}. */
  static void script(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + text + "\n").toFile().setExecutable(true, false);
  }

  /** The file in {@code target/} whose name matches. */
  static Path built(String directory, String glob) throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(PROJECT.resolve("target").resolve(directory), glob)) {
      return files.iterator().next();
    }
  }
}
