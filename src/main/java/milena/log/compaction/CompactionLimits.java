package milena.log.compaction;

/**
 * Limits of a compaction.
 *
 * @param maxKeys maximum number of keys in memory, at 24 bytes each; later records wait for the
 *     next compaction
 * @param pace is told of the bytes read and written
 */
public record CompactionLimits(int maxKeys, Pace pace) {
  /** Bytes that a key takes in memory, however long it is. */
  public static final int KEY_BYTES = 24;

  /** Throttles a compaction. */
  public interface Pace {
    /** Called after each read or write; may block. */
    void moved(long bytes);
  }
}
