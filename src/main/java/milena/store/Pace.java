package milena.store;

import java.io.IOException;

/** Slows a transfer down, or ends it. */
@FunctionalInterface
public interface Pace {
  Pace FREE = bytes -> {};

  /**
   * Waits until so many bytes may follow.
   *
   * @throws IOException if nobody wants the transfer any more
   */
  void await(int bytes) throws IOException;
}
