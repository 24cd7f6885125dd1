package milena.broker.tier.cache;

import java.io.IOException;

/**
 * The records exist, but are not on this node yet. This is no error: the reader tries again when
 * its partition reports a load or publishes a view, and otherwise after half a second or so.
 */
public final class NotLoadedException extends IOException {
  public NotLoadedException() {
    super("the store hasn't delivered the records yet");
  }

  /** Each fetch that waits meets one, and nobody asks where. */
  @Override
  public Throwable fillInStackTrace() {
    return this;
  }
}
