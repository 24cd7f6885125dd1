package milena.log.segment;

import java.io.IOException;

/**
 * Signals a read between a tiered log's start offset and its local start offset. The records exist,
 * so the reader must not be reset: remote storage has them.
 */
public final class OffsetMovedException extends IOException {
  public OffsetMovedException(long offset, long localStartOffset) {
    super(
        "Offset " + offset + " is in remote storage; the local log starts at " + localStartOffset);
  }
}
