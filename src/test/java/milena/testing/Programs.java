package milena.testing;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tests start processes through this class. A fast test that needs more than a JDK therefore also
 * fails on a machine that happens to have the program.
 */
public final class Programs {
  private static final Set<String> BASE_SYSTEM = Set.of("cp", "mv");

  private Programs() {}

  public static ProcessBuilder command(String... command) {
    return command(List.of(command));
  }

  public static ProcessBuilder command(List<String> command) {
    String program = command.get(0);
    if (TestLimits.isFastTestRunning() && !isOnEveryMachine(program)) {
      throw new AssertionError(
          "A fast test must not start " + program + ". Mark it with @Category(Slow.class).");
    }
    return new ProcessBuilder(command);
  }

  /** These are the JDK's programs, the project's scripts, and the tests' copies of the scripts. */
  private static boolean isOnEveryMachine(String program) {
    if (!program.contains("/")) {
      return BASE_SYSTEM.contains(program);
    }
    return Stream.of("java.home", "user.dir", "java.io.tmpdir")
        .map(System::getProperty)
        .anyMatch(Path.of(program).toAbsolutePath()::startsWith);
  }
}
