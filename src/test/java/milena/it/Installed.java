package milena.it;

import static org.junit.Assume.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Programs that these tests need but the build can't bring: they come from the system. */
final class Installed {
  /** The system's own, for which Debian's packages are. */
  static final String PYTHON = "/usr/bin/python3";

  /** Where the project is judged, everything must be tried: an absent program is a failure. */
  private static final boolean REQUIRED = "true".equals(System.getenv("CI"));

  private Installed() {}

  /**
   * Skips the test with a message where the program is absent, or fails it where the environment
   * says {@code CI=true}.
   */
  static void require(String program, String... probe) {
    requireFor(program, program, probe);
  }

  /** The same for a module of Python, which has a Debian package of another name. */
  static void requireModule(String module, String debianPackage) {
    requireFor(debianPackage, PYTHON, "-c", "import " + module);
  }

  /** The same for what makes a program succeed. */
  static void requireFor(String debianPackage, String program, String... probe) {
    boolean present = isPresent(program, probe);
    String message =
        "%1$s is not installed: its tests say nothing here (Debian: apt-get install %1$s)."
            .formatted(debianPackage);
    if (REQUIRED && !present) {
      throw new AssertionError(message);
    }
    assumeTrue(message, present);
  }

  static boolean isPresent(String program, String... probe) {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(probe));
    try {
      return new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
