package milena.broker.tier.cache;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import milena.store.StoreException;
import milena.tier.SegmentPieces.Range;
import milena.tier.SegmentTrailer;
import milena.tier.StoredSegment;

/**
 * Brings trailers and pieces into the cache, on the reader threads. Its callers hold the cache's
 * lock, which is the {@link CacheContents}; no thread holds it while it waits for a store or a
 * disk.
 */
final class Loads {
  private interface Work {
    void run() throws IOException;

    /** Asked a minute after {@link #run} has found damaged batches. */
    default boolean isStillDamaged() {
      return false;
    }
  }

  private final TierCache.Setup setup;
  private final CacheContents contents;
  private final ReadMeters meters;
  private final LoadGate gate;
  private final CacheFolder folder;
  private final LoadProblems problems;
  private boolean isSweepDue;

  Loads(TierCache.Setup setup, CacheContents contents, ReadMeters meters) {
    this.setup = setup;
    this.contents = contents;
    this.meters = meters;
    this.gate = new LoadGate(meters);
    this.folder = new CacheFolder(setup.directories());
    this.problems = new LoadProblems(setup.problems(), setup.inAMinute());
    setup.threads().execute(folder::empty);
  }

  /**
   * Begins to load a trailer, if it may and isn't doing so already.
   *
   * @param abortedUpTo how far it must know the aborted transactions
   * @param then runs under the lock when the trailer is there
   */
  void trailer(
      CachedLog log, CachedSegment segment, long abortedUpTo, boolean isAhead, Runnable then) {
    if (segment.isTrailerLoading || !admit(segment, 0, isAhead)) {
      return;
    }
    segment.isTrailerLoading = true;
    Work work =
        () -> {
          SegmentTrailer trailer = setup.store().trailer(log.partition(), segment.key.segment());
          synchronized (contents) {
            contents.add(segment, trailer);
          }
          if (trailer.abortedUpTo() < abortedUpTo) {
            throw new StoreException("it doesn't show the newest segments yet");
          }
        };
    begin(
        log,
        segment,
        work,
        isLoaded -> {
          segment.isTrailerLoading = false;
          if (isLoaded) {
            then.run();
          }
        });
  }

  /** Begins to load a piece, if it may. */
  void piece(CachedLog log, Piece piece) {
    if (admit(piece.segment, piece.range.bytes(), piece.aheadBytes > 0)) {
      piece.segment.pieces.add(piece, piece.range, contents.plan);
      begin(log, piece.segment, new Download(log, piece), isLoaded -> ended(piece, isLoaded));
    }
  }

  private final class Download implements Work {
    private final CachedLog log;
    private final Piece piece;

    Download(CachedLog log, Piece piece) {
      this.log = log;
      this.piece = piece;
    }

    @Override
    public void run() throws IOException {
      download(piece);
    }

    @Override
    public boolean isStillDamaged() {
      StoredSegment segment = piece.segment.key.segment();
      if (log.newest().get().links().stream().noneMatch(link -> link.segment().equals(segment))) {
        return false;
      }
      Piece probe = new Piece(piece.segment, piece.range, 0);
      try {
        download(probe);
        return false;
      } catch (IOException e) {
        return true;
      } finally {
        Optional.ofNullable(probe.path).ifPresent(CacheFolder::delete);
      }
    }
  }

  /** Begins to read a piece's file into the page cache again, if it may. */
  void warm(CachedLog log, Piece piece, boolean isAhead) {
    if (admit(piece.segment, 0, isAhead)) {
      piece.isLoading = true;
      piece.isPromised = !isAhead;
      contents.plan.loading(piece);
      begin(log, piece.segment, () -> reread(piece), isLoaded -> ended(piece, isLoaded));
    }
  }

  private boolean admit(CachedSegment segment, int bytes, boolean isAhead) {
    return gate.admit(segment, bytes, isAhead, setup.limits().get(), nowMs());
  }

  private void download(Piece piece) throws IOException {
    Path path = folder.newFile();
    long freeBytes = path.getParent().toFile().getUsableSpace();
    synchronized (contents) {
      contents.plan.diskHas(freeBytes);
    }
    makeRoom();
    Range range = piece.range;
    if (freeBytes < 2L * range.bytes()) {
      throw new IOException("its disk is full"); // the last bytes belong to the logs
    }
    piece.path = path;
    try (FileChannel file = FileChannel.open(path, CREATE_NEW, READ, WRITE)) {
      CachedSegment.Key key = piece.segment.key;
      setup.store().read(key.partition(), key.segment(), range.position(), range.bytes(), file);
      piece.index = PieceIndex.of(file, range);
    }
  }

  private static void reread(Piece piece) throws IOException {
    try (FileChannel file = FileChannel.open(piece.path)) {
      PieceIndex.of(file, piece.range);
    } catch (IOException e) {
      throw new IOException(piece.path + " can't be read again", e); // the store is not to blame
    }
  }

  private void ended(Piece piece, boolean isLoaded) {
    piece.isLoading = false;
    if (isLoaded) {
      piece.segment.pieces.loaded(piece.range, piece.index.nextOffset());
      contents.plan.arrived(piece, nowMs());
    } else {
      contents.drop(piece);
    }
  }

  /**
   * @param ended runs under the lock, and hears whether the work has succeeded
   */
  private void begin(CachedLog log, CachedSegment segment, Work work, Consumer<Boolean> ended) {
    setup.threads().execute(meters.measured(() -> run(log, segment, work, ended)));
  }

  private void run(CachedLog log, CachedSegment segment, Work work, Consumer<Boolean> ended) {
    boolean isLoaded = false;
    try {
      work.run();
      isLoaded = true;
      problems.loaded(segment.key);
    } catch (IOException | RuntimeException e) {
      problems.failed(segment.key, e, work::isStillDamaged);
    } finally {
      synchronized (contents) {
        gate.ended(segment, !isLoaded, nowMs());
        ended.accept(isLoaded);
      }
    }
    if (isLoaded) {
      log.loaded().run();
    }
    makeRoom();
  }

  private void makeRoom() {
    List<Piece> evicted;
    synchronized (contents) {
      evicted = contents.evict(nowMs());
      if (!isSweepDue && contents.plan.bytes() > 0) {
        isSweepDue = true;
        setup.inAMinute().execute(this::sweep);
      }
    }
    evicted.stream().map(piece -> piece.path).filter(Objects::nonNull).forEach(CacheFolder::delete);
  }

  /** Pieces grow old also when nobody reads. */
  private void sweep() {
    synchronized (contents) {
      isSweepDue = false;
    }
    makeRoom();
  }

  private long nowMs() {
    return setup.clockMs().getAsLong();
  }
}
