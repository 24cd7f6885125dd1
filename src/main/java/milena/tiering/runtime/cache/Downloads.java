package milena.tiering.runtime.cache;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import milena.log.disk.DiskSpace;
import milena.tiering.core.SegmentChunks.Range;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.StoredSegment;
import milena.tiering.store.StoreException;

/**
 * Fetches trailers and chunks from remote storage into the cache, on the download threads. Callers
 * hold the cache's lock, which is the {@link CacheContents}. No thread holds that lock while it
 * waits for remote storage or a disk.
 */
final class Downloads {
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
  private final DownloadGate gate;
  private final CacheDirectory directory;
  private final DownloadProblems problems;
  private boolean isSweepDue;

  /** The directory of the last download; null before the first. */
  private volatile File disk;

  Downloads(TierCache.Setup setup, CacheContents contents, ReadMeters meters) {
    this.setup = setup;
    this.contents = contents;
    this.meters = meters;
    this.gate = new DownloadGate(meters);
    this.directory = new CacheDirectory(setup.directories());
    this.problems = new DownloadProblems(setup.problems(), setup.inAMinute());
    setup.threads().execute(directory::empty);
  }

  /**
   * Starts to download a trailer, unless the gate rejects it or a download is in progress.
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

  /** Starts to download a chunk, if the gate admits it. */
  void chunk(CachedLog log, CachedChunk chunk) {
    if (admit(chunk.segment, chunk.range.bytes(), chunk.aheadBytes > 0)) {
      chunk.segment.chunks.add(chunk, chunk.range, contents.plan);
      begin(log, chunk.segment, new Download(log, chunk), isLoaded -> ended(chunk, isLoaded));
    }
  }

  private final class Download implements Work {
    private final CachedLog log;
    private final CachedChunk chunk;

    Download(CachedLog log, CachedChunk chunk) {
      this.log = log;
      this.chunk = chunk;
    }

    @Override
    public void run() throws IOException {
      download(chunk);
    }

    @Override
    public boolean isStillDamaged() {
      StoredSegment segment = chunk.segment.key.segment();
      if (log.newest().get().links().stream().noneMatch(link -> link.segment().equals(segment))) {
        return false;
      }
      CachedChunk probe = new CachedChunk(chunk.segment, chunk.range, 0);
      try {
        download(probe);
        return false;
      } catch (IOException e) {
        return true;
      } finally {
        Optional.ofNullable(probe.path).ifPresent(CacheDirectory::delete);
      }
    }
  }

  /** Begins to read a chunk's file into the page cache again, if it may. */
  void warm(CachedLog log, CachedChunk chunk, boolean isAhead) {
    if (admit(chunk.segment, 0, isAhead)) {
      chunk.isLoading = true;
      chunk.isPromised = !isAhead;
      contents.plan.loading(chunk);
      begin(log, chunk.segment, () -> reread(chunk), isLoaded -> ended(chunk, isLoaded));
    }
  }

  private boolean admit(CachedSegment segment, int bytes, boolean isAhead) {
    return gate.admit(segment, bytes, isAhead, setup.limits().get(), nowMs());
  }

  private void download(CachedChunk chunk) throws IOException {
    Path path = directory.newFile();
    disk = path.getParent().toFile();
    long freeBytes = disk.getUsableSpace();
    makeRoom();
    Range range = chunk.range;
    if (freeBytes < 2L * range.bytes()) {
      throw new IOException("its disk is full"); // the last free space is reserved for the logs
    }
    chunk.path = path;
    try (FileChannel file = FileChannel.open(path, CREATE_NEW, READ, WRITE)) {
      CachedSegment.Key key = chunk.segment.key;
      setup.store().read(key.partition(), key.segment(), range.position(), range.bytes(), file);
      chunk.index = ChunkIndex.of(file, range);
    }
  }

  private static void reread(CachedChunk chunk) throws IOException {
    try (FileChannel file = FileChannel.open(chunk.path)) {
      ChunkIndex.of(file, chunk.range);
    } catch (IOException e) {
      throw new IOException(
          chunk.path + " can't be read again", e); // remote storage is not to blame
    }
  }

  private void ended(CachedChunk chunk, boolean isLoaded) {
    chunk.isLoading = false;
    if (isLoaded) {
      chunk.segment.chunks.loaded(chunk.range, chunk.index.nextOffset());
      contents.plan.arrived(chunk, nowMs());
    } else {
      contents.drop(chunk);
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
    List<CachedChunk> evicted;
    File measured = disk;
    long totalBytes = measured == null ? 0 : measured.getTotalSpace();
    long spareBytes =
        totalBytes == 0 ? 0 : measured.getUsableSpace() - DiskSpace.reserveBytes(totalBytes);
    synchronized (contents) {
      if (totalBytes > 0) {
        contents.plan.diskHas(spareBytes);
      }
      evicted = contents.evict(nowMs());
      if (!isSweepDue && contents.plan.bytes() > 0) {
        isSweepDue = true;
        setup.inAMinute().execute(this::sweep);
      }
    }
    evicted.stream()
        .map(chunk -> chunk.path)
        .filter(Objects::nonNull)
        .forEach(CacheDirectory::delete);
  }

  /** Evicts expired chunks even when there are no readers. */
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
