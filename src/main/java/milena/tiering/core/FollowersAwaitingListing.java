package milena.tiering.core;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the followers that are about to discard their logs because remote storage has the records.
 * Each waits for a new listing, since it may have the last copy of an object that was lost after
 * the previous one. Fetch handlers add followers, and only the replica's actor ends listings.
 */
public final class FollowersAwaitingListing {
  /** Remote storage that is slow or down must not keep a follower out of the ISR for longer. */
  static final long WAIT_MS_MAX = 10_000;

  /** A follower that asks again after this time waits for another listing. */
  static final long VALID_MS = 60_000;

  private final Map<Integer, Long> requestedMs = new ConcurrentHashMap<>();
  private volatile long listedAsOfMs = Long.MIN_VALUE;
  private volatile long succeededAsOfMs = Long.MIN_VALUE;

  /** Whether the follower must keep its log for now. */
  public boolean mustWait(int follower, long nowMs) {
    requestedMs.values().removeIf(requested -> Math.abs(nowMs - requested) > VALID_MS);
    return waits(requestedMs.computeIfAbsent(follower, first -> nowMs), nowMs);
  }

  public boolean isListingAwaited(long nowMs) {
    return requestedMs.values().stream().anyMatch(requested -> waits(requested, nowMs));
  }

  /** A listing that began at this time has failed, or its result is published. */
  public void onListingEnded(long beganMs, boolean hasSucceeded) {
    succeededAsOfMs = hasSucceeded ? beganMs : succeededAsOfMs;
    listedAsOfMs = beganMs; // last, so that a follower that stops waiting sees the success
  }

  /**
   * Whether a listing has succeeded since the follower's request. Otherwise it sets its log aside.
   */
  public boolean isListedFor(int follower) {
    return succeededAsOfMs >= requestedMs.getOrDefault(follower, Long.MAX_VALUE);
  }

  private boolean waits(long requested, long nowMs) {
    return listedAsOfMs < requested && Math.abs(nowMs - requested) < WAIT_MS_MAX;
  }
}
