package milena.encryption.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import milena.log.LogView;
import milena.record.EncryptedBatch;
import milena.record.KeyId;
import milena.record.RecordBatch;

/**
 * Tracks the key ids in one replica's log, and the progress of their scan. Only compaction changes
 * committed records, so all other records are scanned once, even if they later move to remote
 * storage.
 */
final class ReplicaKeys {
  private final String topic;
  private final long compactedMs;
  private final Map<KeyId, Long> lastOffsets = new HashMap<>();

  /** Nothing is known below this offset. */
  private long from;

  /** The offsets that left this disk before they were scanned, or never were on it. */
  private long remoteFrom;

  private long remoteTo;

  /** The end of the scan, and the leader epoch of the record before it. */
  private long to;

  private int epoch = -1;

  /**
   * @param compactedMs changes when compaction rewrites the log; 0 for never
   */
  ReplicaKeys(String topic, long logStart, long compactedMs) {
    this.topic = topic;
    this.from = logStart;
    this.to = logStart;
    this.compactedMs = compactedMs;
  }

  /**
   * Whether the log still has the records that were scanned, and none before them.
   *
   * @param start the first offset that this replica can read
   */
  boolean describes(LogView log, long start, long logCompactedMs) {
    return compactedMs == logCompactedMs
        && start >= from
        && to <= log.logEndOffset()
        && (to <= log.logStartOffset() || log.epochOfOffset(to - 1) == epoch);
  }

  /** Forgets expired records, and notes those that only remote storage has now. */
  void follow(LogView log) {
    long start = log.logStartOffset();
    if (to < log.localStartOffset()) {
      remoteFrom = hasRemoteGap() ? remoteFrom : to;
      remoteTo = log.localStartOffset();
      scannedTo(remoteTo, log);
    }
    if (hasRemoteGap() && remoteFrom < start) {
      remoteFrom = start;
      from = start;
    }
    if (lastOffsets.values().removeIf(offset -> offset < start)) {
      from = start;
    }
  }

  void add(RecordBatch head) {
    if (head.isEncrypted()) {
      lastOffsets.merge(EncryptedBatch.keyId(head), head.lastOffset(), Math::max);
    }
  }

  /** Where the scan of the local log continues. */
  long scannedTo() {
    return to;
  }

  void scannedTo(long offset, LogView log) {
    if (offset > to) {
      to = offset;
      epoch = log.epochOfOffset(offset - 1);
    }
  }

  boolean hasRemoteGap() {
    return remoteFrom < remoteTo;
  }

  /** Where the scan of remote storage continues. */
  long remoteScannedTo() {
    return remoteFrom;
  }

  void remoteScannedTo(long offset) {
    remoteFrom = offset;
  }

  String topic() {
    return topic;
  }

  Set<KeyId> ids() {
    return lastOffsets.keySet();
  }

  /** Formats this state as one line, which {@link #parse} reads. */
  String written() {
    StringBuilder line = new StringBuilder(topic);
    for (long number : new long[] {from, compactedMs, remoteFrom, remoteTo, to, epoch}) {
      line.append(' ').append(number);
    }
    lastOffsets.forEach((id, offset) -> line.append(' ').append(id).append(' ').append(offset));
    return line.toString();
  }

  static ReplicaKeys parse(String line) {
    String[] words = line.split(" ");
    ReplicaKeys keys =
        new ReplicaKeys(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]));
    keys.remoteFrom = Long.parseLong(words[3]);
    keys.remoteTo = Long.parseLong(words[4]);
    keys.to = Long.parseLong(words[5]);
    keys.epoch = Integer.parseInt(words[6]);
    for (int i = 7; i < words.length; i += 2) {
      keys.lastOffsets.put(KeyId.parse(words[i]), Long.parseLong(words[i + 1]));
    }
    return keys;
  }
}
