package milena.streams.share;

import java.util.concurrent.CompletableFuture;
import milena.common.TopicIdPartition;

/**
 * Tracks the acquisition lock of one record on the client. Only {@link #result} and {@link
 * #renewUntilMs} are thread-safe.
 */
final class RecordLock {
  final TopicIdPartition partition;
  final long offset;

  /** Whether the broker has stored the acknowledgement; false as soon as the lock is lost. */
  final CompletableFuture<Boolean> result = new CompletableFuture<>();

  /** When the broker releases the record, unless the lock is renewed. */
  long expiryMs;

  /** The lock is renewed until then, so that a forgotten record doesn't block its partition. */
  volatile long renewUntilMs = Long.MAX_VALUE;

  RecordLock(TopicIdPartition partition, long offset, long expiryMs) {
    this.partition = partition;
    this.offset = offset;
    this.expiryMs = expiryMs;
  }

  boolean isEmitted() {
    return renewUntilMs != Long.MAX_VALUE;
  }
}
