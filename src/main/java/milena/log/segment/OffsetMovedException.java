package milena.log.segment;

import java.io.IOException;

/**
 * A read between a tiered log's start and its local start. The records exist, so the reader must
 * not be reset: the store has them.
 */
public final class OffsetMovedException extends IOException {
  public OffsetMovedException(long offset, long localStartOffset) {
    super("Offset " + offset + " is in remote storage; the local log starts at " + localStartOffset);
  }
}
