package milena.tiering.store;

import java.io.IOException;

/** Throttles or cancels a transfer. */
@FunctionalInterface
public interface TransferThrottle {
  TransferThrottle FREE = bytes -> {};

  /**
   * Waits until this many bytes may follow.
   *
   * @throws IOException if the transfer was cancelled
   */
  void await(int bytes) throws IOException;
}
