package milena.broker.partition;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts references to the buffer that holds a fetch response's records until the logs have written
 * them. Any thread may release a reference, and the last release makes the buffer available for the
 * next response. If a stopped replica never releases it, the garbage collector frees it.
 */
public final class ResponseMemory {
  private final AtomicInteger users = new AtomicInteger(1);
  private final Runnable giveBack;

  /**
   * Memory with one user, the receiver of the response.
   *
   * @param giveBack called once, by the last user
   */
  public ResponseMemory(Runnable giveBack) {
    this.giveBack = giveBack;
  }

  /** Adds a user; allowed only while there is one. */
  public void retain() {
    users.incrementAndGet();
  }

  /** Removes a user, which must not read the records any more. */
  public void release() {
    if (users.decrementAndGet() == 0) {
      giveBack.run();
    }
  }
}
