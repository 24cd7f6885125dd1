package milena.cli.client;

import milena.common.ClientText;
import picocli.CommandLine.Option;

/** The option {@code --yes} and the prompt of commands that can destroy data. A picocli mixin. */
public final class Confirmation {
  @Option(names = "--yes", description = "Don't ask for confirmation.")
  private boolean isGiven;

  /** Whether the user passed {@code --yes}. */
  public boolean isGiven() {
    return isGiven;
  }

  /**
   * For a command whose stated purpose is to destroy data, such as {@code topics delete}: asks at a
   * terminal, and lets a script proceed.
   *
   * @param effect whole sentences that say what will be destroyed
   * @param expected what the user must type to proceed
   */
  public void askAtTerminal(String effect, String expected) {
    if (!isGiven && Terminal.isPresent()) {
      String prompt = ClientText.escaped("%s Type '%s' to proceed: ".formatted(effect, expected));
      if (!expected.equals(System.console().readLine("%s", prompt))) {
        throw new CommandFailure("Cancelled. Nothing was changed.");
      }
    }
  }

  /**
   * For harm that the user may not expect: asks at a terminal, and fails a script that lacks {@code
   * --yes}.
   */
  public void require(String effect, String expected) {
    if (!isGiven && !Terminal.isPresent()) {
      throw new CommandFailure(effect + " Nothing was changed. To proceed, add --yes.");
    }
    askAtTerminal(effect, expected);
  }
}
