package milena.log.segment;

import java.io.IOException;

/** What retention must know of a segment. */
public interface SegmentFacts {
  long baseOffset();

  /** In bytes. */
  int size();

  /** The segment's age for retention: its largest timestamp, or its file's time. */
  long lastUsedMs() throws IOException;
}
