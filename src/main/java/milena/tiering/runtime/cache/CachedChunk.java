package milena.tiering.runtime.cache;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.log.LogSlice;
import milena.log.segment.BatchHeaders;
import milena.tiering.core.SegmentChunks.Range;

/**
 * A chunk is a local file with whole batches of a remote segment. The file stays open while it is
 * in use, so slices outlive its deletion. It is never overwritten, since sockets may still refer to
 * its pages.
 */
final class CachedChunk {
  final CachedSegment segment;
  final Range range;

  /** The prefetch size with which this chunk was requested; 0 if a reader waited for it. */
  final int aheadBytes;

  /** Guarded by the cache's lock. */
  boolean isLoading = true;

  /**
   * Whether it has been read again for a reader that hasn't come back yet. That reader gets it even
   * if it is cold once more, or a slow one never would. Guarded by the cache's lock.
   */
  boolean isPromised;

  /** Null until its download begins. */
  volatile Path path;

  /** Null until it has been downloaded and checked. */
  volatile ChunkIndex index;

  private FileChannel channel;
  private int users;

  CachedChunk(CachedSegment segment, Range range, int aheadBytes) {
    this.segment = segment;
    this.range = range;
    this.aheadBytes = aheadBytes;
  }

  /** Opens the file for one use, which {@link #release} ends. */
  synchronized FileChannel retain() throws IOException {
    // An interrupt of one reader closes the channel for all.
    if (channel == null || !channel.isOpen()) {
      channel = FileChannel.open(path);
    }
    users++;
    return channel;
  }

  synchronized void release() {
    if (--users == 0) {
      try {
        channel.close();
      } catch (IOException nothingToLose) {
        // The file was only read, so no data is lost.
      }
      channel = null;
    }
  }

  /**
   * Finds whole batches as {@link milena.log.LogView#read} does.
   *
   * @return null if the chunk has no batch between the two offsets
   */
  LogSlice slice(long from, long upTo, int maxBytes, boolean atLeastOne) throws IOException {
    FileChannel file = retain();
    try {
      int limit = range.bytes();
      BatchHeaders headers = BatchHeaders.forLookup(file, index.floorPosition(from, limit), limit);
      do {
        if (!next(headers)) {
          return null;
        }
      } while (headers.header().lastOffset() < from);
      if (headers.header().baseOffset() >= upTo) {
        return null;
      }
      int start = headers.position();
      int room = atLeastOne ? Math.max(maxBytes, headers.header().sizeInBytes()) : maxBytes;
      int maxPosition = (int) Math.min(limit, (long) start + room);
      int near = index.floorPosition(upTo - 1, maxPosition);
      if (near > start) {
        headers = BatchHeaders.forLookup(file, near, limit);
        next(headers);
      }
      while (headers.header().nextOffset() <= upTo
          && headers.position() + headers.header().sizeInBytes() <= maxPosition) {
        if (!next(headers)) {
          return slice(start, limit, index.nextOffset());
        }
      }
      long next = Math.max(from, Math.min(upTo, headers.header().baseOffset()));
      return slice(start, headers.position(), next);
    } finally {
      release();
    }
  }

  private boolean next(BatchHeaders headers) throws IOException {
    if (headers.next()) {
      return true;
    }
    if (headers.position() < range.bytes()) {
      throw new IOException(path + " has been changed");
    }
    return false;
  }

  /** The bytes between two positions of the file. */
  LogSlice slice(int start, int stop, long nextOffset) throws IOException {
    return new Slice(this, retain(), start, stop - start, nextOffset, new AtomicBoolean());
  }

  private record Slice(
      CachedChunk chunk,
      FileChannel channel,
      long position,
      int sizeInBytes,
      long nextOffset,
      AtomicBoolean closed)
      implements LogSlice {
    /** The cache hands out only what has been read a moment ago. */
    @Override
    public void load() {}

    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        chunk.release();
      }
    }
  }
}
