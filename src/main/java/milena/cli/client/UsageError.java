package milena.cli.client;

/** Signals an invalid command line, with exit code 2. The command has changed nothing. */
public final class UsageError extends CommandFailure {
  public UsageError(String message) {
    super(message);
  }
}
