package milena.cli.client;

import milena.common.ClientText;
import picocli.CommandLine.Option;

/**
 * Adds {@code --yes} and a confirmation prompt to commands that can destroy data, as a picocli
 * mixin.
 */
public final class Confirmation {
  @Option(names = "--yes", description = "Don't ask for confirmation.")
  private boolean isGiven;

  /** Whether the user passed {@code --yes}. */
  public boolean isGiven() {
    return isGiven;
  }

  /**
   * Prompts at a terminal, and lets a script proceed. Use it if the command's stated purpose is to
   * destroy data, as with {@code topics delete}.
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
   * Prompts at a terminal, and fails a script that lacks {@code --yes}. Use it for harm that the
   * user may not expect.
   */
  public void require(String effect, String expected) {
    if (!isGiven && !Terminal.isPresent()) {
      throw new CommandFailure(effect + " Nothing was changed. To proceed, add --yes.");
    }
    askAtTerminal(effect, expected);
  }
}
