package milena.schemas.core.format;

/** A schema is invalid, exceeds a limit, or needs a library that is not on the class path. */
public final class InvalidSchema extends RuntimeException {

  private static final int MAX_REASON_CHARS = 1000;

  /** Truncates the reason, because the libraries quote whole schemas in their errors. */
  public InvalidSchema(String reason) {
    super(
        "Invalid schema: "
            + (reason.length() > MAX_REASON_CHARS
                ? reason.substring(0, MAX_REASON_CHARS) + "..."
                : reason));
  }
}
