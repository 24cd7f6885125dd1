package milena.kafka.api.data;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.log.LogSlice;

/**
 * Loads old records from the disk into the page cache before they are sent, so that no event loop
 * waits for a disk. A client's first piece is loaded on request, and each further piece while the
 * one before it is being sent.
 *
 * <p>Beyond {@link #AHEAD_BYTES_MAX}, pieces are loaded only on request. Beyond {@link
 * #PIECES_MAX}, records are sent without loading.
 *
 * <p>Loading is wasted on records that are in the page cache already. Fast reads reveal that: after
 * {@link #SURE_BYTES} of them, the next {@link #TRUSTED_MAX} pieces count as loaded.
 *
 * <p>Thread-safe.
 */
public final class ReadAhead {
  /** Maximum of a partition's old records in one response. */
  static final int PIECE_BYTES_MAX = 4 << 20;

  static final int PIECES_MAX = 4096;
  static final long AHEAD_BYTES_MAX = 256L << 20;

  /** After this time, a loaded piece may have left the page cache again. */
  static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** More than the kernel's own read-ahead, which is some MiB. */
  static final int SURE_BYTES = 32 << 20;

  /** Pieces in a row that count as loaded before one is read again. */
  static final int TRUSTED_MAX = 7;

  /** A faster read than this came from the page cache, not from a disk. */
  private static final int CACHED_BYTES_PER_NANO = 4;

  /** A fetch that waits for pieces. */
  interface Waiter {
    /** A piece has been loaded; any thread. */
    void loaded();
  }

  /**
   * The next old records of a partition for one client.
   *
   * @param end the end of the records that the client may read
   */
  record Piece(PartitionView view, long offset, long end, int bytes) {
    Piece {
      bytes = Math.min(bytes, PIECE_BYTES_MAX);
    }
  }

  private record Place(TopicIdPartition partition, long offset) {
    static Place of(Piece piece) {
      return new Place(piece.view.id(), piece.offset);
    }
  }

  /** A piece from its request until it has been sent to every waiter. */
  private static final class State {
    private final int bytes;
    private final long requestedNanos;
    private final List<Waiter> waiters = new ArrayList<>(1);
    private boolean loaded;

    /** How many of the following pieces count as loaded. */
    private int trusted;

    /** Bytes that were read fast since the last slow read, up to {@link #SURE_BYTES}. */
    private int fastBytes;

    /** Waiters to which the piece has not been sent yet. */
    private int unsent;

    State(int bytes, long requestedNanos) {
      this.bytes = bytes;
      this.requestedNanos = requestedNanos;
    }
  }

  private final Executor disk;
  private final LongSupplier nanoClock;

  /** Oldest request first. */
  private final Map<Place, State> pieces = new LinkedHashMap<>();

  private long bytes;

  /**
   * @param disk runs blocking reads
   * @param nanoClock times them
   */
  public ReadAhead(Executor disk, LongSupplier nanoClock) {
    this.disk = disk;
    this.nanoClock = nanoClock;
  }

  /** Whether the piece may be sent now. If not, the waiter is called when it may. */
  boolean isLoaded(Piece piece, Waiter waiter, long nowNanos) {
    Place place = Place.of(piece);
    State state;
    synchronized (this) {
      state = find(place, nowNanos);
      if (state != null) {
        return isLoaded(state, waiter);
      }
      if (!hasRoom(0, nowNanos)) {
        return true;
      }
      state = add(place, piece, nowNanos);
    }
    read(piece, place);
    synchronized (this) {
      return isLoaded(state, waiter);
    }
  }

  private static boolean isLoaded(State state, Waiter waiter) {
    if (!state.loaded && !state.waiters.contains(waiter)) {
      state.waiters.add(waiter);
    }
    return state.loaded;
  }

  /** The piece is being sent, so its client will soon request the next one: loads that. */
  void sent(Piece piece, Piece next, long nowNanos) {
    Place place = Place.of(next);
    synchronized (this) {
      State before = forget(piece);
      if (find(place, nowNanos) != null || !hasRoom(next.bytes, nowNanos)) {
        return;
      }
      State state = add(place, next, nowNanos);
      if (before != null) {
        state.fastBytes = before.fastBytes;
        if (before.trusted > 0) {
          state.loaded = true;
          state.trusted = before.trusted - 1;
          return;
        }
      }
    }
    read(next, place);
  }

  /** The piece is being sent, and no old records follow it. */
  synchronized void sent(Piece piece) {
    forget(piece);
  }

  /** Forgets the piece once it has been sent to every waiter; returns its state or null. */
  private State forget(Piece piece) {
    Place place = Place.of(piece);
    State state = pieces.get(place);
    if (state != null && state.loaded && --state.unsent <= 0) {
      pieces.remove(place);
      bytes -= state.bytes;
    }
    return state;
  }

  private State find(Place place, long nowNanos) {
    State state = pieces.get(place);
    if (state != null && isStale(state, nowNanos)) {
      pieces.remove(place);
      bytes -= state.bytes;
      return null;
    }
    return state;
  }

  private static boolean isStale(State state, long nowNanos) {
    return state.loaded && nowNanos - state.requestedNanos >= KEPT_NANOS;
  }

  private State add(Place place, Piece piece, long nowNanos) {
    State state = new State(piece.bytes, nowNanos);
    pieces.put(place, state);
    bytes += state.bytes;
    return state;
  }

  /**
   * Whether there is room for one more piece.
   *
   * @param ahead its bytes if no client has requested it yet, else 0
   */
  private boolean hasRoom(int ahead, long nowNanos) {
    if (isWithinBounds(ahead)) {
      return true;
    }
    Iterator<State> oldest = pieces.values().iterator();
    while (oldest.hasNext()) {
      State state = oldest.next();
      if (nowNanos - state.requestedNanos < KEPT_NANOS) {
        break;
      }
      if (state.loaded) {
        oldest.remove();
        bytes -= state.bytes;
      }
    }
    return isWithinBounds(ahead);
  }

  private boolean isWithinBounds(int ahead) {
    return pieces.size() < PIECES_MAX && (ahead == 0 || bytes + ahead <= AHEAD_BYTES_MAX);
  }

  /** Runs another read that a fetch waits for. */
  CompletableFuture<Void> onDisk(Runnable read) {
    try {
      return CompletableFuture.runAsync(read, disk);
    } catch (RejectedExecutionException stopping) {
      return CompletableFuture.failedFuture(stopping);
    }
  }

  private void read(Piece piece, Place place) {
    try {
      disk.execute(
          () -> {
            boolean cached = false;
            try (LogSlice slice =
                piece.view.log().read(piece.offset, piece.end, piece.bytes, true)) {
              long began = nanoClock.getAsLong();
              slice.load();
              long nanos = nanoClock.getAsLong() - began;
              cached = slice.sizeInBytes() > nanos * CACHED_BYTES_PER_NANO;
            } catch (IOException | RuntimeException e) {
              // The fetch meets the same failure when it reads the records, and reports it.
              return;
            } finally {
              loaded(place, cached);
            }
          });
    } catch (RejectedExecutionException e) {
      loaded(place, false); // the node is stopping
    }
  }

  private void loaded(Place place, boolean cached) {
    List<Waiter> woken;
    synchronized (this) {
      State state = pieces.get(place);
      state.loaded = true;
      state.fastBytes = cached ? Math.min(SURE_BYTES, state.fastBytes + state.bytes) : 0;
      state.trusted = state.fastBytes == SURE_BYTES ? TRUSTED_MAX : 0;
      woken = List.copyOf(state.waiters);
      state.unsent = woken.size();
      state.waiters.clear();
    }
    woken.forEach(Waiter::loaded);
  }
}
