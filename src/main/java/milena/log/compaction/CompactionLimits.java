package milena.log.compaction;

import java.util.function.LongConsumer;

/**
 * Holds the memory and I/O limits of a compaction.
 *
 * @param maxKeys maximum number of keys in memory, at 24 bytes each; later records wait for the
 *     next compaction
 * @param pace is told of the bytes read and written; it throttles the compaction by blocking
 */
public record CompactionLimits(int maxKeys, LongConsumer pace) {
  /** Bytes that a key takes in memory, however long it is. */
  public static final int KEY_BYTES = 24;
}
