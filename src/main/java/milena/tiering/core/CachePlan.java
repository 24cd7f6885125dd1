package milena.tiering.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which chunks stay in a broker's cache, and how much is prefetched.
 *
 * <p>Most old records are read once, so a chunk is evicted soon after a reader has passed its end.
 * The kernel then never writes it to disk, and the next chunk reuses its memory. Only a chunk that
 * is requested a second time stays until the cache is full, or until it has had no reader for an
 * hour.
 *
 * <p>Prefetching stops when half of the cache is in use, so that it never evicts a chunk that
 * another reader needs. Times are milliseconds of a monotonic clock.
 *
 * @param <P> a chunk
 */
public final class CachePlan<P> {
  public static final int CHUNK_BYTES_MAX = 16 << 20;

  /** Further chunks drive out the oldest, however small they are. */
  static final int CHUNKS_MAX = 4096;

  /** Readers that are less far apart share one download. */
  static final long PASSED_BYTES_MAX = 128 << 20;

  /** After this time, a chunk has no reader any more, and may have left the page cache. */
  static final long IDLE_MS = 30_000;

  /** No chunk outlasts its last reader for longer, since its records may have been deleted. */
  static final long UNUSED_MS_MAX = 3_600_000;

  /** A new chunk stays so long for its reader, even beyond the limit. */
  static final long ARRIVED_MS = 1_000;

  /** Chunks in one state, the least recently used first. */
  private final class Shelf {
    private final Set<Entry> entries = new LinkedHashSet<>();
    private long bytes;

    Entry oldest() {
      return entries.isEmpty() ? null : entries.iterator().next();
    }
  }

  private final class Entry {
    private final P chunk;
    private final int bytes;
    private final boolean isWantedAgain;
    private Shelf shelf;
    private long usedMs;

    Entry(P chunk, int bytes, boolean isWantedAgain) {
      this.chunk = chunk;
      this.bytes = bytes;
      this.isWantedAgain = isWantedAgain;
    }

    /** Null takes it off its shelf. */
    void moveTo(Shelf next) {
      if (shelf != null) {
        shelf.entries.remove(this);
        shelf.bytes -= bytes;
      }
      shelf = next;
      if (next != null) {
        next.entries.add(this);
        next.bytes += bytes;
      }
    }

    void retire() {
      moveTo(isWantedAgain ? kept : passed);
    }
  }

  private final Map<P, Entry> entries = new HashMap<>();
  private final Shelf loading = new Shelf();
  private final Shelf arrived = new Shelf();
  private final Shelf inUse = new Shelf();
  private final Shelf passed = new Shelf();
  private final Shelf kept = new Shelf();
  private final long configuredBytes;
  private long limitBytes;
  private long loadedBytes;

  public CachePlan(long limitBytes) {
    this.configuredBytes = limitBytes;
    this.limitBytes = limitBytes;
  }

  /** The size of all chunks, including those that are being downloaded. */
  public long bytes() {
    return loading.bytes + arrived.bytes + inUse.bytes + passed.bytes + kept.bytes;
  }

  /** The cache shares its disk with logs, and leaves them half of what they could have. */
  public void diskHas(long freeBytes) {
    limitBytes = Math.min(configuredBytes, freeBytes / 2 + (bytes() - loading.bytes) / 2);
  }

  /**
   * Adds a chunk that is being downloaded.
   *
   * @param lastLoad what this method returned when its first bytes were last downloaded; 0 for
   *     never
   * @return a positive number for this download
   */
  public long add(P chunk, int bytes, long lastLoad) {
    // A reader that goes round and round through more than the cache holds gains nothing from it.
    boolean isWantedAgain = lastLoad > 0 && loadedBytes - lastLoad < limitBytes;
    entries.put(chunk, new Entry(chunk, bytes, isWantedAgain));
    loading(chunk);
    loadedBytes += bytes;
    return loadedBytes;
  }

  /** The chunk stays until it has {@link #arrived} or is removed. */
  public void loading(P chunk) {
    entries.get(chunk).moveTo(loading);
  }

  /** The chunk has been downloaded. */
  public void arrived(P chunk, long nowMs) {
    used(chunk, nowMs);
    entries.get(chunk).moveTo(arrived);
  }

  /** A reader is in the chunk, or about to be. */
  public void used(P chunk, long nowMs) {
    Entry entry = entries.get(chunk);
    entry.usedMs = nowMs;
    entry.moveTo(inUse);
  }

  /** A reader has reached the chunk's end. Ignores one that is removed or downloading meanwhile. */
  public void passed(P chunk) {
    Entry entry = entries.get(chunk);
    if (entry != null && entry.shelf == inUse) {
      entry.retire();
    }
  }

  /** Whether a thread that must not wait for the disk has to keep away from it. */
  public boolean isCold(P chunk, long nowMs) {
    return nowMs - entries.get(chunk).usedMs >= IDLE_MS;
  }

  /** Returns whether it was there. */
  public boolean remove(P chunk) {
    Entry entry = entries.remove(chunk);
    if (entry != null) {
      entry.moveTo(null);
    }
    return entry != null;
  }

  /** How much to download for a reader after a chunk of this size; 0 for nothing until it asks. */
  public int aheadBytes(int lastBytes, long nowMs) {
    retireIdle(nowMs);
    long doubled = 2L * Math.max(lastBytes, SegmentTrailer.MARK_BYTES);
    long room = (limitBytes / 2 - loading.bytes - arrived.bytes - inUse.bytes) / 2;
    boolean isCrowded =
        entries.size() - passed.entries.size() - kept.entries.size() >= CHUNKS_MAX / 2;
    return room < SegmentTrailer.MARK_BYTES || isCrowded
        ? 0
        : (int) Math.min(room, Math.min(doubled, CHUNK_BYTES_MAX));
  }

  /** Removes and returns the chunks that must go. Those that readers wait for stay. */
  public List<P> evict(long nowMs) {
    retireIdle(nowMs);
    List<P> evicted = new ArrayList<>();
    for (Shelf shelf : List.of(passed, kept, inUse)) {
      while (shelf.oldest() != null
          && (bytes() > limitBytes
              || entries.size() > CHUNKS_MAX
              || passed.bytes > PASSED_BYTES_MAX
              || nowMs - shelf.oldest().usedMs >= UNUSED_MS_MAX)) {
        P chunk = shelf.oldest().chunk;
        remove(chunk);
        evicted.add(chunk);
      }
    }
    return evicted;
  }

  private void retireIdle(long nowMs) {
    while (arrived.oldest() != null && nowMs - arrived.oldest().usedMs >= ARRIVED_MS) {
      arrived.oldest().moveTo(inUse);
    }
    while (inUse.oldest() != null && nowMs - inUse.oldest().usedMs >= IDLE_MS) {
      inUse.oldest().retire();
    }
  }
}
