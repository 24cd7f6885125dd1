package milena.tiering.store;

import java.io.IOException;

/**
 * Signals a failure of remote storage, as opposed to the local disk. The call may still have taken
 * effect. The message is a reason for operators, such as "access is denied", and contains no
 * secret.
 */
public class StoreException extends IOException {
  public StoreException(String reason, Throwable cause) {
    super(reason, cause);
  }

  public StoreException(String reason) {
    super(reason);
  }

  static StoreException tooShort(String key) {
    return new Damaged("it returns too few bytes of the object " + key);
  }

  static StoreException tooLong(String key) {
    return new Damaged("its object " + key + " is longer than it can be");
  }

  /** Remote storage responds, but one object is truncated, corrupt or missing. */
  public static class Damaged extends StoreException {
    public Damaged(String reason) {
      super(reason);
    }
  }

  /** Remote storage responds, but lacks the object. */
  public static final class Missing extends Damaged {
    public Missing(String key) {
      super("it has no object " + key);
    }
  }
}
