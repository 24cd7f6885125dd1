package milena.log;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import milena.log.segment.Segment;

/**
 * Holds segments that were removed from their log and renamed, until their files are deleted. Until
 * then, or until the log is closed, older views may still read them.
 *
 * <p>This class is thread-safe: each segment is either erased or released, once.
 */
public final class DeletedSegments {
  private final Queue<Segment> segments = new ConcurrentLinkedQueue<>();

  DeletedSegments() {}

  /** Whether no segment is waiting for deletion. */
  public boolean isEmpty() {
    return segments.isEmpty();
  }

  void add(Segment segment) {
    segments.add(segment);
  }

  /**
   * Deletes the files, on any thread. Once the log is closed it does nothing, since the directory
   * may be another log's by then. The next open deletes what is left.
   */
  public void erase() throws IOException {
    Segment segment;
    while ((segment = segments.poll()) != null) {
      segment.erase();
    }
  }

  /** Closes the files, because the log is closed. */
  void release() {
    Segment segment;
    while ((segment = segments.poll()) != null) {
      segment.file().releaseByLog();
    }
  }
}
