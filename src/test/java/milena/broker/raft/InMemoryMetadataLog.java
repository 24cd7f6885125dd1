package milena.broker.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;

/**
 * A metadata log in memory for tests. It checks and applies events like the real one, and fails on
 * demand.
 */
public final class InMemoryMetadataLog implements MetadataLog {
  private final List<Observer> observers = new ArrayList<>();
  private final List<List<MetadataEvent>> commits = new ArrayList<>();
  private final Deque<Fate> fates = new ArrayDeque<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private long term = -1;
  private CompletableFuture<Runnable> hold;

  /** The outcome of a write. */
  public enum Fate {
    /** The write fails and is not committed. */
    LOST,
    /** The write is committed but reported as failed. */
    COMMITTED_UNKNOWN
  }

  @Override
  public synchronized ClusterImage image() {
    return image;
  }

  /** The events of each committed write. */
  public synchronized List<List<MetadataEvent>> commits() {
    return List.copyOf(commits);
  }

  /** Sets the outcome of the next write. */
  public synchronized void nextWrite(Fate fate) {
    fates.add(fate);
  }

  /** Delays the result of the next write. The future yields the action that reports it. */
  public synchronized CompletableFuture<Runnable> holdNextWrite() {
    hold = new CompletableFuture<>();
    return hold;
  }

  public synchronized void lead(long inTerm) {
    term = inTerm;
    observers.forEach(observer -> observer.onLeaderReady(inTerm));
  }

  public synchronized void loseLeadership() {
    term = -1;
    observers.forEach(Observer::onLeadershipLost);
  }

  @Override
  public synchronized CompletionStage<Void> append(
      long writerTerm, long firstSequence, List<MetadataEvent> events) {
    Fate fate = fates.poll();
    if (fate == Fate.LOST) {
      return CompletableFuture.failedFuture(new IllegalStateException("lost"));
    }
    if (writerTerm != term || firstSequence != image.lastSequence() + 1) {
      return CompletableFuture.failedFuture(new StaleWriteException("stale"));
    }
    for (MetadataEvent event : events) {
      image = image.apply(event);
    }
    commits.add(List.copyOf(events));
    observers.forEach(observer -> observer.onImage(image));
    if (hold != null) {
      CompletableFuture<Void> result = new CompletableFuture<>();
      hold.complete(() -> result.complete(null));
      hold = null;
      return result;
    }
    return fate == Fate.COMMITTED_UNKNOWN
        ? CompletableFuture.failedFuture(new IllegalStateException("nobody knows"))
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public synchronized void observe(Observer observer) {
    observers.add(observer);
    observer.onImage(image);
    if (term >= 0) {
      observer.onLeaderReady(term);
    }
  }

  @Override
  public void close() {}

  @Override
  public void abandon() {}
}
