package milena.streams.parity;

import java.util.List;

/** Measures a source's heap. Its implementation is compiled against each of the two libraries. */
public interface HeapProbe {
  /** A topic whose partitions each hold this many records. */
  record Backlog(String topic, int partitions, int recordsEach) {}

  /** The kinds of sources. */
  List<String> styles();

  /**
   * Reads a backlog with streams that stall on the way, and checks that all of it arrives in order.
   *
   * @return the {@link #retainedBytes} while the source was stalled
   */
  long peakBytes(Target target, String style, String protocol, Backlog backlog, int fetchMaxBytes)
      throws Exception;

  /** The live heap of this JVM. The serial collector leaves garbage in three of four runs. */
  static long retainedBytes() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      least =
          Math.min(least, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
    }
    return least;
  }
}
