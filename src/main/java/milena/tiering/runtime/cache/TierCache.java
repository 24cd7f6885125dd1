package milena.tiering.runtime.cache;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import milena.common.Problems;
import milena.common.config.TierConfig;
import milena.log.LogSlice;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import milena.tiering.core.SegmentChain.Link;
import milena.tiering.core.SegmentChunks;
import milena.tiering.core.SegmentChunks.Range;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.store.SegmentStore;

/**
 * Caches chunks of remote segments as files, which fetches send with {@code sendfile}. A reader's
 * first chunk has 1 MiB. Each further chunk is twice as large, up to 16 MiB, and two are prefetched
 * while one is sent. Batches are cached unchanged, so encrypted batches stay encrypted.
 *
 * <p>This class is thread-safe. No call waits for remote storage: it throws {@link
 * NotLoadedException}, whether the download is still running or has failed.
 */
public final class TierCache implements Metrics.Source {
  /** One download at a time would leave a reader with the speed of one connection or one core. */
  private static final int CHUNKS_AHEAD = 2;

  /**
   * Holds the cache's dependencies.
   *
   * @param limits the current settings
   * @param directories the log directories that are online
   * @param threads run the downloads, which block. The cache bounds how many wait for them
   * @param inAMinute runs a task, which may block, a minute later
   * @param clockMs a monotonic clock
   */
  public record Setup(
      SegmentStore store,
      Supplier<TierConfig.Reading> limits,
      Supplier<List<Path>> directories,
      Executor threads,
      Executor inAMinute,
      LongSupplier clockMs,
      Problems problems) {}

  /**
   * A request for a chunk.
   *
   * @param mark finds its place once the trailer is there
   * @param aheadBytes its size if nobody waits for it yet, else 0
   */
  private record Wish(
      CachedLog log, Link link, ToIntFunction<SegmentChunks<?>> mark, int aheadBytes) {}

  private interface Cut {
    LogSlice make() throws IOException;
  }

  private final Setup setup;
  private final ReadMeters meters;
  private final CacheContents contents; // also the lock
  private final Downloads loads;

  /** Starts to delete the files of an earlier run. */
  public TierCache(Setup setup) {
    this.setup = setup;
    this.meters = new ReadMeters(setup.clockMs());
    this.contents = new CacheContents(limits().cacheBytes());
    this.loads = new Downloads(setup, contents, meters);
  }

  /** The current settings. */
  public TierConfig.Reading limits() {
    return setup.limits().get();
  }

  public ReadMeters meters() {
    return meters;
  }

  /**
   * Returns whole batches from one chunk, as {@link milena.log.LogView#read} does from one segment,
   * and downloads what follows them.
   *
   * @param link serves {@code from}
   * @return empty if the link has no batch between the two offsets, as a bridge never has
   */
  public Optional<LogSlice> read(
      CachedLog log, Link link, long from, long upTo, int maxBytes, boolean atLeastOne)
      throws NotLoadedException {
    if (link.segment().logBytes() == 0) {
      return Optional.empty();
    }
    long end = Math.min(upTo, link.to());
    CachedChunk chunk = require(new Wish(log, link, chunks -> chunks.markOf(from), 0));
    LogSlice slice = cut(log, chunk, () -> chunk.slice(from, end, maxBytes, atLeastOne));
    readOn(log, link, chunk, slice == null ? end : slice.nextOffset());
    return Optional.ofNullable(slice);
  }

  /**
   * The batches between one mark of a segment's trailer and the next, for a search. The slice has
   * no next offset.
   */
  public LogSlice afterMark(CachedLog log, Link link, int mark) throws NotLoadedException {
    CachedChunk chunk = require(new Wish(log, link, chunks -> mark, 0));
    SegmentChunks<CachedChunk> chunks = chunk.segment.chunks;
    int start = chunks.positionOf(mark) - chunk.range.position();
    int stop = chunks.positionOf(mark + 1) - chunk.range.position();
    return cut(log, chunk, () -> chunk.slice(start, stop, -1));
  }

  /**
   * The trailer of a segment that is no bridge.
   *
   * @param abortedUpTo it must list the aborted transactions whose markers lie below this offset
   */
  public SegmentTrailer trailer(CachedLog log, Link link, long abortedUpTo)
      throws NotLoadedException {
    synchronized (contents) {
      CachedSegment segment = segmentOf(log, link);
      if (segment.trailer != null && segment.trailer.abortedUpTo() >= abortedUpTo) {
        return segment.trailer;
      }
      loads.trailer(log, segment, abortedUpTo, false, () -> {});
      throw new NotLoadedException();
    }
  }

  private CachedSegment segmentOf(CachedLog log, Link link) {
    return contents.segment(new CachedSegment.Key(log.partition(), link.segment()));
  }

  private CachedChunk require(Wish wish) throws NotLoadedException {
    synchronized (contents) {
      long nowMs = setup.clockMs().getAsLong();
      CachedChunk chunk = request(wish, nowMs);
      if (chunk == null || chunk.isLoading || contents.plan.isCold(chunk, nowMs)) {
        throw new NotLoadedException();
      }
      chunk.isPromised = false;
      return chunk;
    }
  }

  /** Takes the next step towards a chunk that can be sent; null while there is none at all. */
  private CachedChunk request(Wish wish, long nowMs) {
    boolean isAhead = wish.aheadBytes > 0;
    CachedSegment segment = segmentOf(wish.log, wish.link);
    if (segment.chunks == null) {
      loads.trailer(
          wish.log, segment, 0, isAhead, () -> request(wish, setup.clockMs().getAsLong()));
      return null;
    }
    int mark = wish.mark.applyAsInt(segment.chunks);
    CachedChunk chunk = segment.chunks.at(mark);
    if (chunk == null) {
      Range range = segment.chunks.range(mark, wish.aheadBytes, wish.link.to());
      loads.chunk(wish.log, new CachedChunk(segment, range, wish.aheadBytes));
    } else if (!chunk.isLoading && !chunk.isPromised && contents.plan.isCold(chunk, nowMs)) {
      loads.warm(wish.log, chunk, isAhead);
    } else if (!chunk.isLoading) {
      contents.plan.used(chunk, nowMs);
    }
    return segment.chunks.at(mark);
  }

  /** A chunk whose file is gone or fails is downloaded again. */
  private LogSlice cut(CachedLog log, CachedChunk chunk, Cut cut) throws NotLoadedException {
    try {
      LogSlice slice = cut.make();
      return slice != null && chunk.index.isEncrypted()
          ? slice.encrypted(log.local().cipher())
          : slice;
    } catch (IOException e) {
      synchronized (contents) {
        if (!chunk.isLoading) {
          contents.drop(chunk);
        }
      }
      throw new NotLoadedException();
    }
  }

  /** A reader has come up to an offset in this chunk, so it will soon want the next ones. */
  private void readOn(CachedLog log, Link link, CachedChunk chunk, long offset) {
    synchronized (contents) {
      if (offset >= Math.min(link.to(), chunk.index.nextOffset())) {
        contents.plan.passed(chunk);
      }
      // A reader in its first chunk may want no more than that.
      loadAhead(log, link, chunk, chunk.aheadBytes == 0 ? 1 : CHUNKS_AHEAD);
    }
  }

  private void loadAhead(CachedLog log, Link link, CachedChunk last, int count) {
    long nowMs = setup.clockMs().getAsLong();
    long next = Math.min(link.to(), last.range.nextOffsetMax());
    Link holding = log.chain().holding(next).orElse(null);
    long bytes =
        Math.min(contents.plan.aheadBytes(last.aheadBytes, nowMs), limits().bytesPerSecond());
    if (bytes > 0
        && next < log.local().localStartOffset()
        && holding != null
        && holding.segment().logBytes() > 0) {
      CachedChunk chunk =
          request(new Wish(log, holding, chunks -> chunks.markOf(next), (int) bytes), nowMs);
      if (chunk != null && count > 1) {
        loadAhead(log, holding, chunk, count - 1);
      }
    }
  }

  @Override
  public void read(Samples samples) {
    long bytes;
    synchronized (contents) {
      bytes = contents.plan.bytes();
    }
    meters.read(samples, limits().threads(), bytes);
  }
}
