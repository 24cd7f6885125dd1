package milena.streams.share;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/** Holds acquired records until the stream takes them. The actor adds, and the stage polls. */
final class ShareBuffer {
  private final Queue<AcquiredRecord> records = new ConcurrentLinkedQueue<>();
  private final long maxPollIntervalMs;

  ShareBuffer(long maxPollIntervalMs) {
    this.maxPollIntervalMs = maxPollIntervalMs;
  }

  void addAll(List<AcquiredRecord> acquired) {
    records.addAll(acquired);
  }

  boolean isEmpty() {
    return records.isEmpty();
  }

  /** Takes the next record whose lock is not known to be lost; null if there is none. */
  AcquiredRecord poll() {
    AcquiredRecord next = records.poll();
    while (next != null && next.lock().result.isDone()) {
      next = records.poll();
    }
    if (next != null) {
      next.lock().renewUntilMs = ShareReader.nowMs() + maxPollIntervalMs;
    }
    return next;
  }

  /** Gives the records that the stream will not take to other members. Runs on the actor. */
  void releaseAll() {
    for (AcquiredRecord next = records.poll(); next != null; next = records.poll()) {
      next.acknowledge(AcknowledgeType.RELEASE);
    }
  }
}
