package milena.log;

import java.io.IOException;
import java.util.List;
import milena.log.segment.Segment;

/**
 * Segments that were removed from their log and renamed, and wait for deletion. Until then, older
 * views may still read them.
 */
public final class DeletedSegments {
  private final List<Segment> segments;

  DeletedSegments(List<Segment> segments) {
    this.segments = List.copyOf(segments);
  }

  public boolean isEmpty() {
    return segments.isEmpty();
  }

  /**
   * Deletes the files. Call it once, on any thread. The next open deletes those that a crash
   * leaves.
   */
  public void erase() throws IOException {
    for (Segment segment : segments) {
      segment.erase();
    }
  }
}
