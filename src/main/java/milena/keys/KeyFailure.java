package milena.keys;

/**
 * A key can't be had. The message says why, without a full stop and without secrets. There is no
 * cause, since its message could have some.
 */
public final class KeyFailure extends RuntimeException {
  KeyFailure(String reason) {
    super(reason);
  }
}
