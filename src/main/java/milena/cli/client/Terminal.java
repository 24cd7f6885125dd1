package milena.cli.client;

import java.io.Console;

/** Detects whether the command runs interactively or in a script. */
public final class Terminal {
  private Terminal() {}

  /** Whether input and output are a terminal, which is then {@link System#console}. */
  public static boolean isPresent() {
    try {
      // From Java 22 on, there can be a console without a terminal.
      return System.console() != null
          && (boolean) Console.class.getMethod("isTerminal").invoke(System.console());
    } catch (ReflectiveOperationException e) {
      return true;
    }
  }
}
