package milena.streams.core;

import java.util.Optional;
import java.util.OptionalLong;
import milena.streams.core.ReadPosition.Deliver;
import milena.streams.core.ReadPosition.Reset;
import milena.streams.core.ReadPosition.Verdict;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Tracks one assignment of a partition across its runs: the present {@link FeedCursor}, the {@link
 * CommitRule}, and what was emitted and committed. It is not thread-safe.
 */
public final class FeedState {
  /** The end offset of a source that doesn't complete. */
  public static final long NO_END = Long.MAX_VALUE;

  private final TopicPartition partition;
  private long endOffset;
  private CommitRule rule;
  private FeedCursor cursor;
  private Position committed;

  /** The last commit, also if it was part of a transaction. */
  private Position finished;

  /** The last record that earlier runs have emitted; null if there is none. */
  private Position emittedBefore;

  private long lowestOffset = Long.MAX_VALUE;
  private boolean mayBeShorter;

  /**
   * @param reading number of this assignment
   * @param endOffset the first offset that is not emitted
   */
  public FeedState(TopicPartition partition, long reading, long endOffset) {
    this.partition = partition;
    this.endOffset = endOffset;
    this.rule = CommitRule.of(reading);
  }

  public CommitRule rule() {
    return rule;
  }

  /** Null until the start is known. */
  public FeedCursor cursor() {
    return cursor;
  }

  /** Starts a run, and drops what was fetched. */
  public void seek(ReadPosition position) {
    start(cursor == null ? rule : rule.movedTo(position.offset(), position.lastEpoch()), position);
  }

  private void start(CommitRule next, ReadPosition position) {
    emittedBefore = emitted();
    rule = next;
    cursor = new FeedCursor(position, rule.run(), endOffset);
  }

  /**
   * Drops the chunks, except for their next records up to this size. The same run fetches the rest
   * again. No reader may have one of them.
   */
  public void evict(int keptBytes) {
    Chunk first = cursor.take();
    if (first != null) {
      Optional<ChunkHead> head = ChunkHead.of(first, keptBytes);
      long from = head.map(ChunkHead::nextOffset).orElse(first.fromOffset());
      start(rule, cursor.fetching().backTo(first.from(from)));
      head.map(ChunkHead::chunk).ifPresent(cursor::startWith);
    }
  }

  /** Sets the id of the topic, unless it is known. */
  public void identify(Uuid topicId) {
    rule = rule.isReplacedBy(topicId) ? rule : rule.inTopic(topicId);
  }

  /**
   * Continues with the topic that has replaced this one.
   *
   * @throws org.apache.kafka.common.KafkaException if the source can't reach its end offset any
   *     more
   */
  public void onRecreated(Uuid topicId) {
    if (endOffset != NO_END && endOffset > 0) {
      throw JobTopics.deletedBeforeEnd(partition.topic());
    }
    lowestOffset = Long.MAX_VALUE;
    start(rule.inTopic(topicId), cursor.fetching().inRecreatedTopic());
  }

  /** To a source with end offsets, a topic that was created after its start counts as empty. */
  public void excludeFromJob() {
    endOffset = endOffset == NO_END ? NO_END : 0;
  }

  public boolean isExcludedFromJob() {
    return endOffset == 0;
  }

  public void onDeleted(Uuid topicId) {
    rule = rule.topicId().equals(topicId) ? rule.withDeleted(true) : rule;
  }

  /** Ends the cursor's request, which has succeeded. */
  public void responded(Verdict verdict) {
    cursor.responded(verdict);
    if (verdict instanceof Deliver deliver) {
      lowestOffset = Math.min(lowestOffset, deliver.chunk().fromOffset());
    } else if (verdict instanceof Reset reset && cursor.fetching().offset() < reset.fromOffset()) {
      mayBeShorter = endOffset != NO_END;
      seek(cursor.fetching());
    }
  }

  /** A fetch has succeeded. A job must not wait for offsets that a truncation has removed. */
  public void onHighWatermark(long offset) {
    rule = rule.withDeleted(false);
    if (mayBeShorter && offset < endOffset && cursor.isDrained() && offset == cursor.position()) {
      endOffset = offset;
      seek(cursor.fetching());
    }
  }

  /** The lowest offset that was fetched from the present topic, if any. */
  public OptionalLong lowestOffset() {
    return lowestOffset == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(lowestOffset);
  }

  /** A position in the present run. */
  public Position positionAt(long offset, int leaderEpoch, String metadata) {
    return new Position(partition, rule.reading(), rule.run(), offset, leaderEpoch, metadata);
  }

  private Position emitted() {
    long offset = cursor == null ? -1 : cursor.emittedOffset();
    return offset < 0 ? emittedBefore : positionAt(offset, -1, "");
  }

  /** The last successful commit outside a transaction, or null. */
  public Position committed() {
    return committed;
  }

  public void onCommitted(Position position) {
    committed = position;
    finished = position;
  }

  public void onCommittedInTransaction(Position position) {
    finished = position;
  }

  /** The application has stored this offset outside Kafka, perhaps before this assignment. */
  public void onStored(long offset) {
    if (offset > lowestOffset) {
      finished = positionAt(offset, -1, "");
    }
  }

  /** Whether a commit of this position would add nothing. */
  public boolean isCommitted(Position position) {
    return rule.apply(position)
        .filter(valid -> finished == null || valid.isAfter(finished))
        .isEmpty();
  }

  /** Whether all emitted records are committed. */
  public boolean isAllCommitted() {
    Position last = emitted();
    return last == null || isCommitted(last);
  }

  public boolean hasCommitted() {
    return finished != null;
  }
}
