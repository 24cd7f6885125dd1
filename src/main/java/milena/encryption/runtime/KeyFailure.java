package milena.encryption.runtime;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import milena.common.Amounts;

/**
 * Signals that a key is unavailable. The message gives the reason, without a full stop and without
 * secrets. The exception has no cause, since a cause's message could contain secrets.
 */
public final class KeyFailure extends RuntimeException {
  KeyFailure(String reason) {
    super(reason);
  }

  /** Describes a failed call without quoting a foreign exception's message. */
  static KeyFailure of(Throwable failure, Duration timeout) {
    if (failure instanceof KeyFailure own) {
      return own;
    }
    return new KeyFailure(
        failure instanceof TimeoutException
            ? "there was no response within " + Amounts.time(timeout.toMillis())
            : "it has failed with " + failure.getClass().getName());
  }
}
