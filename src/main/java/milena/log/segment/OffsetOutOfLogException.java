package milena.log.segment;

import java.io.IOException;

/** Signals a read outside the log's offsets. Clients get OFFSET_OUT_OF_RANGE. */
public final class OffsetOutOfLogException extends IOException {
  public OffsetOutOfLogException(String message) {
    super(message);
  }
}
