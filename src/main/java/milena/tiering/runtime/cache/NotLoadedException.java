package milena.tiering.runtime.cache;

import java.io.IOException;

/**
 * Signals that the records exist but have not been downloaded yet. This is not an error: the reader
 * retries when its partition reports a download or publishes a view, or after about half a second.
 */
public final class NotLoadedException extends IOException {
  public NotLoadedException() {
    super("the records have not been downloaded from remote storage yet");
  }

  /** Skips the stack trace, because every waiting fetch throws this exception. */
  @Override
  public Throwable fillInStackTrace() {
    return this;
  }
}
