package milena.http.login;

/** Fails a request that a {@link Gate} doesn't admit, with a message for the client. */
public final class Rejection extends RuntimeException {
  /** The header WWW-Authenticate of a response with the status 401. */
  public static final String CHALLENGE = "Basic realm=\"Milena\", charset=\"UTF-8\"";

  private static final long serialVersionUID = 1L;

  private final int status;

  public Rejection(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public int status() {
    return status;
  }
}
