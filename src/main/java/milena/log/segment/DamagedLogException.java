package milena.log.segment;

import java.io.IOException;

/** A segment contains data that is not a valid batch. Clients get CORRUPT_MESSAGE. */
public final class DamagedLogException extends IOException {
  public DamagedLogException(String message) {
    super(message);
  }

  public static DamagedLogException at(Segment segment, int position, int limit) {
    return new DamagedLogException(
        "no valid batch at byte " + position + " of " + segment + ", which ends at " + limit);
  }
}
