package milena.broker.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.LaterReleaseException;

/**
 * Holds the metadata of a broker that is not a voter. A {@link MetadataFollower} fills it. It lives
 * in memory, so each run starts from a voter's image.
 */
public final class FollowedMetadataLog implements MetadataLog {
  private static final int NO_LEADER = -1;

  /** So many reports of an earlier term in a row show that the voters were restored from copies. */
  private static final int EARLIER_TERMS_MAX = 8;

  private final List<Observer> observers = new ArrayList<>();
  private final Consumer<Throwable> onFailure;
  private volatile ClusterImage image = ClusterImage.EMPTY;
  private volatile QuorumState quorum = QuorumState.UNKNOWN;
  private volatile Map<Integer, String> voters = Map.of();
  private volatile boolean isFollowing = true;
  private int earlierTerms;

  /**
   * @param onFailure called when this node can't continue
   */
  public FollowedMetadataLog(Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
  }

  @Override
  public ClusterImage image() {
    return image;
  }

  @Override
  public CompletionStage<Void> append(long term, long firstSequence, List<MetadataEvent> events) {
    return CompletableFuture.failedFuture(
        new StaleWriteException(
            "This node can't write to the metadata log, because it is not a voter"));
  }

  @Override
  public void observe(Observer observer) {
    synchronized (observers) {
      observers.add(observer);
      observer.onImage(image);
      if (quorum.leader() != NO_LEADER) {
        observer.onLeader(quorum.leader());
      }
    }
  }

  @Override
  public QuorumState quorum() {
    return quorum;
  }

  @Override
  public Map<Integer, String> voters() {
    return voters;
  }

  /** Takes the voters that one of them reports. */
  void votersAre(Map<Integer, String> reported) {
    voters = Map.copyOf(reported);
  }

  /** Whether the follower should keep filling this log. */
  boolean isFollowing() {
    return isFollowing;
  }

  void fail(LaterReleaseException cause) {
    onFailure.accept(cause);
  }

  /** Takes an image from a voter, if it is newer. */
  void replace(ClusterImage next) {
    synchronized (observers) {
      if (next.lastSequence() > image.lastSequence()) {
        image = next;
        observers.forEach(observer -> observer.onImage(next));
      }
    }
  }

  /**
   * Applies one entry.
   *
   * @param first the number of its first event
   * @return false if events before it are missing; a known entry changes nothing
   */
  boolean apply(long first, List<MetadataEvent> events) {
    synchronized (observers) {
      if (first > image.lastSequence() + 1) {
        return false;
      }
      if (first == image.lastSequence() + 1) {
        ClusterImage applied = image.applyAll(events);
        image = applied;
        observers.forEach(observer -> observer.onEvents(events, applied));
      }
      return true;
    }
  }

  /** Takes the leader and term that a voter reports. */
  void leads(int leader, long term) {
    synchronized (observers) {
      boolean isNewLeader = leader != quorum.leader() || term != quorum.term();
      earlierTerms = term < quorum.term() ? earlierTerms + 1 : 0;
      if (isNewLeader && (earlierTerms == 0 || earlierTerms >= EARLIER_TERMS_MAX) && isFollowing) {
        quorum = new QuorumState(leader, term, -1, List.of(), List.of());
        if (leader != NO_LEADER) {
          observers.forEach(observer -> observer.onLeader(leader));
        }
      }
    }
  }

  @Override
  public void close() {
    isFollowing = false;
  }

  @Override
  public void abandon() {
    close();
  }
}
