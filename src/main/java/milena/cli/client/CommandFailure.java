package milena.cli.client;

import java.io.IOException;
import milena.common.ClientText;
import milena.common.FileErrors;

/**
 * Signals that a command failed, with exit code 1. The message is the one line that the user sees,
 * with its control characters escaped.
 */
public class CommandFailure extends RuntimeException {
  public CommandFailure(String message) {
    super(ClientText.escaped(message));
  }

  /** Appends the reason of an I/O error to the description of what failed. */
  public CommandFailure(String failed, IOException cause) {
    this(failed + ": " + FileErrors.reason(cause) + ".");
  }
}
