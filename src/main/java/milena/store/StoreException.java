package milena.store;

import java.io.IOException;

/**
 * A store has failed, not this node's disk. The call may have had its effect nevertheless. The
 * message is a reason for operators, such as "access is denied", and has no secret.
 */
public class StoreException extends IOException {
  public StoreException(String reason, Throwable cause) {
    super(reason, cause);
  }

  public StoreException(String reason) {
    super(reason);
  }

  static StoreException tooShort(String key) {
    return new Damaged("it gives too few bytes of the object " + key);
  }

  static StoreException tooLong(String key) {
    return new Damaged("its object " + key + " is longer than it can be");
  }

  /** The store responds, but one object is truncated, corrupt or missing. */
  public static class Damaged extends StoreException {
    public Damaged(String reason) {
      super(reason);
    }
  }

  /** The store answers, and lacks the object. */
  public static final class Missing extends Damaged {
    public Missing(String key) {
      super("it has no object " + key);
    }
  }
}
