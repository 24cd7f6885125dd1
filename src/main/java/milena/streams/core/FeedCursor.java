package milena.streams.core;

import java.util.concurrent.atomic.AtomicLong;
import milena.streams.core.ReadPosition.Deliver;
import milena.streams.core.ReadPosition.Request;
import milena.streams.core.ReadPosition.Verdict;

/**
 * Tracks how far a partition has been fetched and emitted in one run ({@link CommitRule}). The next
 * run replaces the cursor, and so discards its chunks and responses. Only {@link #emitted} may be
 * called without the lock of the cursor's owner.
 */
public final class FeedCursor {
  private final ReadPosition fetching;
  private final int run;
  private final long endOffset;
  private final AtomicLong emittedOffset = new AtomicLong(-1);

  /** Everything before it is read, including transaction markers and skipped records. */
  private long passedOffset;

  private int unfinishedChunks;
  private Chunk returned;
  private Chunk ahead;
  private boolean isAsking;

  /** What the chunks count in the {@link SourceBudget}. */
  private long takenBytes;

  private long aheadBytes;

  /**
   * @param endOffset the first offset that is not emitted
   */
  public FeedCursor(ReadPosition fetching, int run, long endOffset) {
    this.run = run;
    this.fetching = fetching;
    this.endOffset = endOffset;
    this.passedOffset = fetching.offset();
  }

  /** Interprets the responses. */
  public ReadPosition fetching() {
    return fetching;
  }

  public int run() {
    return run;
  }

  /** The first offset that is not emitted. */
  public long endOffset() {
    return endOffset;
  }

  /** Whether a request is due: none is in progress, no chunk waits, and not all is fetched. */
  public boolean mayAsk() {
    return !isAsking && ahead == null && !isFetched();
  }

  private boolean isFetched() {
    return fetching.isValid() && fetching.offset() >= endOffset;
  }

  /** Whether all fetched records are emitted, so that another run can start. */
  public boolean isDrained() {
    return unfinishedChunks == 0;
  }

  /**
   * Starts the next request; null if none is due. One that may end the run waits for the chunks.
   */
  public Request ask() {
    if (!mayAsk() || !fetching.isValid() && !isDrained()) {
      return null;
    }
    isAsking = true;
    return fetching.next();
  }

  /** Ends the request; for a retry, after its backoff. */
  public void responded(Verdict verdict) {
    isAsking = false;
    if (verdict instanceof Deliver deliver) {
      ahead = deliver.chunk();
      unfinishedChunks++;
    }
    catchUp();
  }

  /** Puts these records before the first one that a new cursor fetches. */
  void startWith(Chunk kept) {
    passedOffset = kept.fromOffset();
    ahead = kept;
    aheadBytes = kept.records().remaining();
    unfinishedChunks++;
  }

  /** Sets what the chunk that has just arrived counts in the {@link SourceBudget}. */
  public void charge(long bytes) {
    aheadBytes = bytes;
  }

  public long heldBytes() {
    return takenBytes + aheadBytes;
  }

  /** The next chunk to emit, or null. */
  public Chunk take() {
    Chunk next = returned != null ? returned : ahead;
    if (returned == null && ahead != null) {
      ahead = null;
      takenBytes = aheadBytes;
      aheadBytes = 0;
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
    takenBytes = 0;
    catchUp();
  }

  /** Frees the chunks. */
  public void clear() {
    takenBytes = 0;
    aheadBytes = 0;
    returned = null;
    ahead = null;
  }

  private void catchUp() {
    if (isDrained()) {
      passedOffset = Math.min(fetching.offset(), Math.max(endOffset, passedOffset));
    }
  }

  /** Whether all records below the end offset are emitted. */
  public boolean isAtEnd() {
    return isDrained() && isFetched();
  }

  /** The offset of the next record to emit; negative while it is looked up. */
  public long position() {
    return isDrained() ? passedOffset : Math.max(passedOffset, emittedOffset());
  }

  /** The offset after the last emitted record; negative if there is none. */
  public long emittedOffset() {
    return emittedOffset.get();
  }
}
