package milena.log.segment;

import java.io.IOException;

/** Describes the size and age of a segment, for retention. */
public interface SegmentFacts {
  long baseOffset();

  /** Returns the size in bytes. */
  int size();

  /** The segment's age for retention: its largest timestamp, or its file's time. */
  long lastUsedMs() throws IOException;

  /** When its file was last modified. */
  default long modifiedMs() throws IOException {
    return lastUsedMs();
  }

  /**
   * Its age for local retention. With a timestamp in the future it counts from the file's last
   * modification, so that one producer's clock can't fill the disk (KAFKA-20609).
   */
  default long localAgeMs(long nowMs) throws IOException {
    long usedMs = lastUsedMs();
    return nowMs - (usedMs > nowMs ? modifiedMs() : usedMs);
  }
}
