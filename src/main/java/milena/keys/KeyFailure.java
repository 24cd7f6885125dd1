package milena.keys;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import milena.common.Amounts;

/**
 * A key can't be had. The message says why, without a full stop and without secrets. There is no
 * cause, since its message could have some.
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
            ? "there was no answer within " + Amounts.time(timeout.toMillis())
            : "it has failed with " + failure.getClass().getName());
  }
}
