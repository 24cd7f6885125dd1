package milena.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import milena.common.config.LogConfig;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerStates;
import milena.log.segment.Segment;
import milena.log.segment.TransactionIndex;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import org.apache.kafka.common.TopicPartition;

/**
 * Appends to the active end of a log. It stages batches in the order of their offsets, writes them
 * with one gathering write per segment, and rolls segments that are full or old, or when encryption
 * begins or ends. Epochs, producer states and indexes are updated when a batch is staged. The log's
 * writer owns this object.
 */
final class LogTail {
  private final TopicPartition name;
  private final LogSegments segments;
  private final LeaderEpochCheckpoint epochs;
  private final ProducerStates producers;
  private final ProducerSnapshots snapshots;
  private final CompactionCheckpoint compaction;
  private final RecentWrites recent = new RecentWrites();

  /** The segment with the staged batches; null if there are none. */
  private Segment staging;

  private long stagedEnd;
  private long writtenEnd;
  private long activeSinceMs;

  LogTail(
      TopicPartition name,
      LogSegments segments,
      LeaderEpochCheckpoint epochs,
      ProducerStates producers,
      ProducerSnapshots snapshots,
      CompactionCheckpoint compaction,
      long endOffset,
      long nowMs) {
    this.name = name;
    this.segments = segments;
    this.epochs = epochs;
    this.producers = producers;
    this.snapshots = snapshots;
    this.compaction = compaction;
    this.stagedEnd = endOffset;
    this.writtenEnd = endOffset;
    this.activeSinceMs = nowMs;
  }

  /** End offset of the staged batches. */
  long stagedEnd() {
    return stagedEnd;
  }

  /** End offset of the written batches. */
  long writtenEnd() {
    return writtenEnd;
  }

  RecentWrites recent() {
    return recent;
  }

  boolean hasStaged() {
    return staging != null;
  }

  /**
   * Stages a batch that begins at or past the end, and updates epochs and producer states.
   *
   * @param bytes the whole batch, unchanged until it is written
   */
  void stage(RecordBatch batch, ByteBuffer bytes, LogConfig config, long nowMs) throws IOException {
    int size = batch.sizeInBytes();
    long baseOffset = batch.baseOffset();
    long lastOffset = batch.lastOffset();
    epochs.note(epochs.current().with(batch.partitionLeaderEpoch(), baseOffset));
    if (!hasRoomFor(batch, config, nowMs)) {
      if (config.compaction().enabled() || compaction.current().hasBegun()) {
        segments.active().markUnforced();
      }
      roll(baseOffset, nowMs);
    }
    if (batch.hasProducerId()) {
      ControlRecord marker = batch.isControl() ? ControlRecord.of(batch) : null;
      TransactionIndex.Entry aborted = producers.apply(batch, baseOffset, marker, nowMs);
      if (aborted != null) {
        segments.active().aborted().append(aborted);
      }
    }
    staging = segments.active();
    staging.stage(batch, bytes, config.segments().indexIntervalBytes());
    recent.add(baseOffset, size, nowMs);
    stagedEnd = lastOffset + 1;
  }

  private boolean hasRoomFor(RecordBatch batch, LogConfig config, long nowMs) throws IOException {
    Segment active = segments.active();
    return !active.isFullFor(
            batch.sizeInBytes(),
            batch.lastOffset(),
            config.segments().bytes(),
            config.segments().indexBytes())
        && !isTooOld(config, batch.maxTimestamp(), nowMs)
        && active.hasKindOf(batch);
  }

  /**
   * Whether the active segment is older than {@code segment.ms}, or in compacted topics {@code
   * max.compaction.lag.ms}. As in Kafka, the records' timestamps count; without any, the time since
   * the segment became active.
   *
   * @param timestampMs of the batch to be appended
   */
  private boolean isTooOld(LogConfig config, long timestampMs, long nowMs) throws IOException {
    Segment active = segments.active();
    if (active.stagedSize() == 0) {
      return false;
    }
    long first = active.firstTimestampMs();
    long age = first >= 0 && timestampMs >= 0 ? timestampMs - first : nowMs - activeSinceMs;
    long limit = config.segments().ms();
    if (config.compaction().enabled()) {
      limit = Math.min(limit, config.compaction().maxLagMs());
    }
    long jitterMs = Math.min(config.segments().jitterMs(), limit);
    if (jitterMs > 0) {
      // The jitter depends on the name, so that partitions created together don't roll together.
      limit -= Math.floorMod(31L * name.hashCode() + active.baseOffset(), jitterMs);
    }
    return age > limit;
  }

  /**
   * Whether the active segment has records, and is past {@code segment.ms} by the clock or past
   * local retention. Without further appends, nothing else would roll it for its upload.
   */
  boolean isDueForTier(LogConfig config, long nowMs) throws IOException {
    Segment active = segments.active();
    if (active.size() == 0) {
      return false;
    }
    long firstMs = active.firstTimestampMs();
    LogConfig.Retention local = config.tiering().local();
    return isTooOld(config, firstMs > 0 && firstMs <= nowMs ? nowMs : -1, nowMs)
        || local.ms() >= 0 && active.localAgeMs(nowMs) > local.ms()
        || local.bytes() == 0;
  }

  /** Writes the staged batches and starts a new segment. */
  void roll(long nowMs) throws IOException {
    roll(stagedEnd, nowMs);
  }

  private void roll(long baseOffset, long nowMs) throws IOException {
    write();
    if (segments.active().isCutUnforced()) {
      // The next segment must not follow truncated batches. A large one was flushed before.
      segments.active().force();
    }
    if (segments.active().size() > 0) {
      segments.active().seal();
      snapshots.write(baseOffset, producers.live());
      segments.begin(baseOffset);
    } else {
      segments.rebase(baseOffset);
    }
    activeSinceMs = nowMs;
  }

  /** Writes the staged batches. */
  void write() throws IOException {
    if (hasStaged()) {
      staging.write();
      staging = null;
      writtenEnd = stagedEnd;
      epochs.write();
    }
  }

  /** Drops the staged batches. */
  void drop() {
    if (hasStaged()) {
      staging.dropStaged();
      staging = null;
    }
  }

  /** The segments were truncated here; nothing is staged. */
  void truncatedTo(long endOffset) {
    stagedEnd = endOffset;
    writtenEnd = endOffset;
  }
}
