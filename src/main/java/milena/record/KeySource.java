package milena.record;

/**
 * Provides the node's keys to the logs, and is notified of missing keys. Any thread calls it, event
 * loops too, and for every rejected request: no method may block or log each call.
 */
public interface KeySource {
  /** The source for a node without keys, which reports nothing. */
  KeySource NONE = () -> Keys.NONE;

  /** The keys as they are now. */
  Keys keys();

  /** A read or a compaction was rejected: the key of a stored batch is missing. */
  default void onMissing(String topic, KeyId id) {}

  /** Whether this key was erased too recently for compaction to drop its batches. */
  default boolean isNewlyErased(KeyId id) {
    return false;
  }
}
