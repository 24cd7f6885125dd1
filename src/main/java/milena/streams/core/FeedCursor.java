package milena.streams.core;

import java.util.concurrent.atomic.AtomicLong;
import milena.streams.core.ReadPosition.Deliver;
import milena.streams.core.ReadPosition.Question;
import milena.streams.core.ReadPosition.Verdict;

/**
 * Tracks how far a partition has been fetched and emitted since one start offset. A seek replaces
 * the cursor, and so discards its chunks and responses. Only {@link #emitted} may be called without
 * the lock of the cursor's owner.
 */
public final class FeedCursor {
  private final ReadPosition fetching;
  private final long endOffset;
  private final AtomicLong emittedOffset = new AtomicLong(-1);

  /** Everything before it is read, including transaction markers and skipped records. */
  private long passedOffset;

  private int unfinishedChunks;
  private Chunk returned;
  private Chunk ahead;
  private boolean isAsking;

  /**
   * @param endOffset the first offset that is not emitted
   */
  public FeedCursor(ReadPosition fetching, long endOffset) {
    this.fetching = fetching;
    this.endOffset = endOffset;
    this.passedOffset = fetching.offset();
  }

  /** Interprets the responses. */
  public ReadPosition fetching() {
    return fetching;
  }

  /** The next request; null if one is in progress, a chunk waits, or all is fetched. */
  public Question ask() {
    if (isAsking || ahead != null || fetching.offset() >= endOffset) {
      return null;
    }
    isAsking = true;
    return fetching.next();
  }

  /** Ends the request; for a retry, after its backoff. */
  public void answered(Verdict verdict) {
    isAsking = false;
    if (verdict instanceof Deliver deliver) {
      ahead = deliver.chunk();
      unfinishedChunks++;
    }
    catchUp();
  }

  /** The next chunk to emit, or null. */
  public Chunk take() {
    Chunk next = returned != null ? returned : ahead;
    if (returned == null) {
      ahead = null;
    }
    returned = null;
    return next;
  }

  /** Takes back the unread part of the last chunk. */
  public void giveBack(Chunk rest) {
    returned = rest;
  }

  /** The record before this offset is emitted. */
  public void emitted(long nextOffset) {
    emittedOffset.setRelease(nextOffset);
  }

  /** All of the last chunk is emitted. */
  public void finish() {
    unfinishedChunks--;
    catchUp();
  }

  /** Frees the chunks. */
  public void clear() {
    returned = null;
    ahead = null;
  }

  private void catchUp() {
    if (unfinishedChunks == 0) {
      passedOffset = Math.min(fetching.offset(), Math.max(endOffset, passedOffset));
    }
  }

  /** Whether all records below the end offset are emitted. */
  public boolean isAtEnd() {
    return unfinishedChunks == 0 && fetching.offset() >= endOffset;
  }

  /** The offset of the next record to emit; negative while it is looked up. */
  public long position() {
    return unfinishedChunks == 0 ? passedOffset : Math.max(passedOffset, emittedOffset());
  }

  /** The offset after the last emitted record; negative if there is none. */
  public long emittedOffset() {
    return emittedOffset.get();
  }
}
