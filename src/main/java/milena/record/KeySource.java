package milena.record;

/**
 * Gives logs the node's keys, and hears of those that they miss. Any thread calls it, event loops
 * too, and for every refused request: no method may block or log each call.
 */
public interface KeySource {
  /** Of a node without keys, which tells nobody of missing ones. */
  KeySource NONE = () -> Keys.NONE;

  /** The keys as they are now. */
  Keys keys();

  /** A read or a compaction was refused: the key of a stored batch is missing. */
  default void onMissing(String topic, KeyId id) {}

  /** Whether this key was erased too recently for compaction to drop its batches. */
  default boolean isNewlyErased(KeyId id) {
    return false;
  }
}
