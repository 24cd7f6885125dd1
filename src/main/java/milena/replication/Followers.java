package milena.replication;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;

/**
 * Tracks the progress of all followers in one leader epoch. The leader calls it after every fetch
 * and every write, so it normally allocates nothing.
 */
final class Followers {
  private static final int EARLY_MAX = 16;

  private final int leader;
  private final FollowerBrokers brokers;
  private final Map<Integer, FollowerProgress> followers = new TreeMap<>();

  /**
   * Brokers that fetched before this leader learned that they are replicas. A follower of an idle
   * partition reports its position only once, so it must not get lost.
   */
  private final Map<Integer, FollowerProgress> early = new TreeMap<>();

  Followers(int leader, FollowerBrokers brokers) {
    this.leader = leader;
    this.brokers = brokers;
  }

  /** Sets the partition's replicas. */
  void setReplicas(Set<Integer> replicas, long nowMs) {
    followers.keySet().retainAll(replicas);
    for (int replica : replicas) {
      if (replica != leader) {
        FollowerProgress known = early.remove(replica);
        followers.putIfAbsent(replica, known == null ? new FollowerProgress(nowMs) : known);
      }
    }
  }

  /**
   * The progress of a follower, or of a broker that may be about to become one; null for other
   * brokers.
   */
  private FollowerProgress progressOf(int broker, long nowMs) {
    FollowerProgress progress = followers.get(broker);
    if (progress != null || broker == leader) {
      return progress;
    }
    if (early.size() >= EARLY_MAX && !early.containsKey(broker)) {
      return null;
    }
    return early.computeIfAbsent(broker, id -> new FollowerProgress(nowMs));
  }

  /** Records a fetch; false when it changes nothing. */
  boolean fetched(int broker, long brokerEpoch, long offset, long leaderEnd, long nowMs) {
    FollowerProgress progress = progressOf(broker, nowMs);
    return progress != null && progress.fetched(brokerEpoch, offset, leaderEnd, nowMs);
  }

  /** Records a broker's log start. */
  void onLogStart(int broker, long brokerEpoch, long logStart) {
    FollowerProgress progress = followers.getOrDefault(broker, early.get(broker));
    if (progress != null) {
      progress.onLogStart(brokerEpoch, logStart);
    }
  }

  /** Call before the leader's log grows past {@code formerEnd}. */
  void leaderGrew(long formerEnd, long nowMs) {
    for (FollowerProgress follower : followers.values()) {
      follower.leaderGrew(formerEnd, nowMs);
    }
  }

  /** The controller has changed the ISR. */
  void onInSyncChanged(Set<Integer> before, Set<Integer> now, long nowMs) {
    followers.forEach(
        (id, progress) -> {
          if (now.contains(id) && !before.contains(id)) {
            progress.onJoined(nowMs);
          } else if (before.contains(id) && !now.contains(id)) {
            progress.leaveBehind();
          }
        });
  }

  /**
   * Their last offsets may equal a high watermark that stands still, which would add them again.
   */
  void onRemovedForLag(Set<Integer> lagging) {
    lagging.forEach(id -> followers.get(id).onRemovedForLag());
  }

  /** The follower isn't proposed for the ISR before this time. */
  void refusedUntil(int follower, long ms) {
    followers.get(follower).refusedUntil(ms);
  }

  long brokerEpoch(int follower) {
    return followers.get(follower).brokerEpoch();
  }

  /** The smallest log end among the members and the followers about to join them. */
  long smallestEnd(Set<Integer> members, long lagMaxMs, long nowMs) {
    long smallest = Long.MAX_VALUE;
    for (Map.Entry<Integer, FollowerProgress> follower : followers.entrySet()) {
      FollowerProgress progress = follower.getValue();
      if (progress.end() < smallest
          && (members.contains(follower.getKey())
              || isAboutToJoin(follower.getKey(), progress, lagMaxMs, nowMs)
                  && !brokers.isExcluded(follower.getKey(), members))) {
        smallest = progress.end();
      }
    }
    return smallest;
  }

  private boolean isAboutToJoin(
      int follower, FollowerProgress progress, long lagMaxMs, long nowMs) {
    return progress.keepsUp(lagMaxMs, nowMs)
        && progress.mayPropose(nowMs)
        && brokers.mayJoin(follower, progress.brokerEpoch());
  }

  /** The lowest offset among the followers whose broker is alive; -1 while one is unknown. */
  long lowest(ToLongFunction<FollowerProgress> offset) {
    return lowest(offset, brokers::isAlive);
  }

  /** The same among the selected followers. */
  long lowest(ToLongFunction<FollowerProgress> offset, IntPredicate counts) {
    long low = Long.MAX_VALUE;
    for (Map.Entry<Integer, FollowerProgress> follower : followers.entrySet()) {
      if (counts.test(follower.getKey())) {
        low = Math.min(low, offset.applyAsLong(follower.getValue()));
      }
    }
    return low;
  }

  List<FollowerPosition> positions(long nowMs) {
    return followers.entrySet().stream()
        .map(each -> each.getValue().position(each.getKey(), nowMs))
        .toList();
  }

  boolean haveAll(Set<Integer> members, long leaderEnd) {
    for (Map.Entry<Integer, FollowerProgress> follower : followers.entrySet()) {
      if (follower.getValue().end() < leaderEnd && members.contains(follower.getKey())) {
        return false;
      }
    }
    return true;
  }

  /** The members that lag for longer than {@code lagMaxMs}. */
  Set<Integer> lagging(Set<Integer> members, long leaderEnd, long lagMaxMs, long nowMs) {
    Set<Integer> lagging = Set.of();
    for (Map.Entry<Integer, FollowerProgress> follower : followers.entrySet()) {
      if (follower.getValue().lags(leaderEnd, lagMaxMs, nowMs)
          && members.contains(follower.getKey())) {
        lagging = lagging.isEmpty() ? new TreeSet<>() : lagging;
        lagging.add(follower.getKey());
      }
    }
    return lagging;
  }

  /** One member that is degraded and not needed, if there is one. */
  Set<Integer> excluded(Set<Integer> members) {
    for (int follower : followers.keySet()) {
      if (members.contains(follower) && brokers.isExcluded(follower, members)) {
        return Set.of(follower);
      }
    }
    return Set.of();
  }

  /** A follower outside the ISR that has reached {@code offset} and may be proposed. */
  Optional<Integer> joining(Set<Integer> members, long offset, long nowMs) {
    for (Map.Entry<Integer, FollowerProgress> follower : followers.entrySet()) {
      if (!members.contains(follower.getKey())
          && follower.getValue().end() >= offset
          && follower.getValue().mayPropose(nowMs)
          && brokers.mayJoin(follower.getKey(), follower.getValue().brokerEpoch())
          && !brokers.isExcluded(follower.getKey(), members)) {
        return Optional.of(follower.getKey());
      }
    }
    return Optional.empty();
  }
}
