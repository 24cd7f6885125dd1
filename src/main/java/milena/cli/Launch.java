package milena.cli;

import java.util.Optional;
import milena.node.CannotStart;
import milena.node.LogbackSetup;
import milena.node.logging.LogbackLevels;

/**
 * Provides the entry point of {@code bin/milena}. A plain {@code start} doesn't use picocli,
 * because loading its classes takes a tenth of the start. {@link Main} runs everything else.
 */
public final class Launch {
  private Launch() {}

  public static void main(String[] arguments) {
    // bin/milena names a provider, but java -jar doesn't.
    if (System.getProperty("slf4j.provider") == null && LogbackLevels.isUnconfigured()) {
      LogbackSetup.applyInProgram();
    }
    Optional<PlainArguments> plain = PlainArguments.read(arguments);
    System.exit(plain.isPresent() ? start(plain.get()) : Main.run(arguments));
  }

  private static int start(PlainArguments given) {
    try {
      return StartCommand.run(given.file(), given.settings());
    } catch (CannotStart e) {
      System.err.println("milena: " + e.getMessage());
      return 1;
    } catch (InterruptedException e) {
      return 1;
    }
  }
}
