package milena.streams.link;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tracks the sources of a link, so that they can leave their groups before the link ends. */
public final class LinkSources {
  private static final long CLOSE_TIMEOUT_MS = 3_000;

  private final Map<CompletableFuture<?>, Runnable> sources = new ConcurrentHashMap<>();
  private volatile boolean isClosed;

  /**
   * @param closed completes when the source has closed
   * @param close fails and closes the source without blocking; may run twice
   */
  public void add(CompletableFuture<?> closed, Runnable close) {
    sources.put(closed, close);
    closed.thenRun(() -> sources.remove(closed));
    if (isClosed) {
      close.run();
    }
  }

  /** Closes all sources, including later ones, and waits a few seconds at most. */
  public void close() {
    isClosed = true;
    sources.values().forEach(Runnable::run);
    CompletableFuture.allOf(sources.keySet().toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .join();
  }
}
