package milena.broker.tier.cache;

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
import milena.store.SegmentStore;
import milena.tier.SegmentChain.Link;
import milena.tier.SegmentPieces;
import milena.tier.SegmentPieces.Range;
import milena.tier.SegmentTrailer;

/**
 * A node's pieces of stored segments, as files that the kernel sends. A reader's first piece has a
 * MiB. Each further one is twice as large, up to 16 MiB, and two are loaded while one is sent.
 * Batches lie here as they do in the store, so encrypted ones stay encrypted.
 *
 * <p>Thread-safe. No call waits for the store: it throws {@link NotLoadedException}, whether the
 * store is just busy or has failed.
 */
public final class TierCache implements Metrics.Source {
  /** One load at a time would leave a reader with the speed of one connection or one core. */
  private static final int PIECES_AHEAD = 2;

  /**
   * What the cache needs of its node.
   *
   * @param limits the settings in force
   * @param directories the log directories that are online
   * @param threads run the loads, which block. The cache bounds how many wait for them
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
   * A piece that somebody wants.
   *
   * @param mark finds its place once the trailer is there
   * @param aheadBytes its size if nobody waits for it yet, else 0
   */
  private record Wish(
      CachedLog log, Link link, ToIntFunction<SegmentPieces<?>> mark, int aheadBytes) {}

  private interface Cut {
    LogSlice make() throws IOException;
  }

  private final Setup setup;
  private final ReadMeters meters;
  private final CacheContents contents; // also the lock
  private final Loads loads;

  /** Has the files of an earlier run deleted. */
  public TierCache(Setup setup) {
    this.setup = setup;
    this.meters = new ReadMeters(setup.clockMs());
    this.contents = new CacheContents(limits().cacheBytes());
    this.loads = new Loads(setup, contents, meters);
  }

  /** The settings in force. */
  public TierConfig.Reading limits() {
    return setup.limits().get();
  }

  public ReadMeters meters() {
    return meters;
  }

  /**
   * Returns whole batches from one piece, as {@link milena.log.LogView#read} does from one segment,
   * and loads what follows them.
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
    Piece piece = require(new Wish(log, link, pieces -> pieces.markOf(from), 0));
    LogSlice slice = cut(log, piece, () -> piece.slice(from, end, maxBytes, atLeastOne));
    readOn(log, link, piece, slice == null ? end : slice.nextOffset());
    return Optional.ofNullable(slice);
  }

  /**
   * The batches between one mark of a segment's trailer and the next, for a search. The slice has
   * no next offset.
   */
  public LogSlice afterMark(CachedLog log, Link link, int mark) throws NotLoadedException {
    Piece piece = require(new Wish(log, link, pieces -> mark, 0));
    SegmentPieces<Piece> pieces = piece.segment.pieces;
    int start = pieces.positionOf(mark) - piece.range.position();
    int stop = pieces.positionOf(mark + 1) - piece.range.position();
    return cut(log, piece, () -> piece.slice(start, stop, -1));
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

  private Piece require(Wish wish) throws NotLoadedException {
    synchronized (contents) {
      long nowMs = setup.clockMs().getAsLong();
      Piece piece = request(wish, nowMs);
      if (piece == null || piece.isLoading || contents.plan.isCold(piece, nowMs)) {
        throw new NotLoadedException();
      }
      piece.isPromised = false;
      return piece;
    }
  }

  /** Takes the next step towards a piece that can be sent; null while there is none at all. */
  private Piece request(Wish wish, long nowMs) {
    boolean isAhead = wish.aheadBytes > 0;
    CachedSegment segment = segmentOf(wish.log, wish.link);
    if (segment.pieces == null) {
      loads.trailer(
          wish.log, segment, 0, isAhead, () -> request(wish, setup.clockMs().getAsLong()));
      return null;
    }
    int mark = wish.mark.applyAsInt(segment.pieces);
    Piece piece = segment.pieces.at(mark);
    if (piece == null) {
      Range range = segment.pieces.range(mark, wish.aheadBytes, wish.link.to());
      loads.piece(wish.log, new Piece(segment, range, wish.aheadBytes));
    } else if (!piece.isLoading && !piece.isPromised && contents.plan.isCold(piece, nowMs)) {
      loads.warm(wish.log, piece, isAhead);
    } else if (!piece.isLoading) {
      contents.plan.used(piece, nowMs);
    }
    return segment.pieces.at(mark);
  }

  /** A piece whose file is gone or fails is loaded again. */
  private LogSlice cut(CachedLog log, Piece piece, Cut cut) throws NotLoadedException {
    try {
      LogSlice slice = cut.make();
      return slice != null && piece.index.isEncrypted()
          ? slice.encrypted(log.local().cipher())
          : slice;
    } catch (IOException e) {
      synchronized (contents) {
        if (!piece.isLoading) {
          contents.drop(piece);
        }
      }
      throw new NotLoadedException();
    }
  }

  /** A reader has come up to an offset in this piece, so it will soon want the next ones. */
  private void readOn(CachedLog log, Link link, Piece piece, long offset) {
    synchronized (contents) {
      if (offset >= Math.min(link.to(), piece.index.nextOffset())) {
        contents.plan.passed(piece);
      }
      // A reader in its first piece may want no more than that.
      loadAhead(log, link, piece, piece.aheadBytes == 0 ? 1 : PIECES_AHEAD);
    }
  }

  private void loadAhead(CachedLog log, Link link, Piece last, int count) {
    long nowMs = setup.clockMs().getAsLong();
    long next = Math.min(link.to(), last.range.nextOffsetMax());
    Link holding = log.chain().holding(next).orElse(null);
    long bytes =
        Math.min(contents.plan.aheadBytes(last.aheadBytes, nowMs), limits().bytesPerSecond());
    if (bytes > 0
        && next < log.local().localStartOffset()
        && holding != null
        && holding.segment().logBytes() > 0) {
      Piece piece =
          request(new Wish(log, holding, pieces -> pieces.markOf(next), (int) bytes), nowMs);
      if (piece != null && count > 1) {
        loadAhead(log, holding, piece, count - 1);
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
