package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import milena.log.TestBatches;
import milena.record.RecordBatch;

/** Segments for tests. */
final class TestSegments {
  private TestSegments() {}

  /**
   * A sealed segment with batches of one record. All have the same size, and timestamps ascend by a
   * millisecond. The index has all but the first.
   */
  static Segment sealed(Path directory, long baseOffset, int count) throws IOException {
    Segment segment = Segment.create(directory, baseOffset, "");
    for (int i = 0; i < count; i++) {
      ByteBuffer bytes = TestBatches.plain(TestBatches.NOW + i, "value");
      RecordBatch batch = RecordBatch.at(bytes, 0);
      batch.assign(baseOffset + i, 0);
      segment.stage(batch, bytes, 0);
    }
    segment.write();
    segment.seal();
    return segment;
  }

  /** Opens the same files again. */
  static Segment foundOnDisk(Path directory, long baseOffset, int size) {
    Segment segment = new Segment(directory, baseOffset, "", size, false);
    segment.sealedOnDisk();
    return segment;
  }
}
