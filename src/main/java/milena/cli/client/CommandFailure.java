package milena.cli.client;

import milena.common.ClientText;

/**
 * Signals that a command failed, with exit code 1. The message is the one line that the user sees,
 * with its control characters escaped.
 */
public class CommandFailure extends RuntimeException {
  public CommandFailure(String message) {
    super(ClientText.escaped(message));
  }
}
