package milena.broker.partition;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import milena.common.config.LogConfig;
import milena.tiering.core.FollowersAwaitingListing;
import milena.tiering.core.TierSizes;

/**
 * Publishes a new {@link ReplicaStatus} at once after each change. Only the replica's actor may
 * make changes; any thread may read {@link #current}.
 */
final class StatusPublisher {
  private volatile ReplicaStatus current;

  private PartitionView view;
  private ReplicaDirectory directory;
  private long electedNanos;
  private long recoveryPoint;
  private long behind;
  private boolean mayBeOlderCopy;
  private boolean fsyncsAll;
  private boolean requiresFsync;
  private boolean needsChecks;
  private boolean uncompactable;
  private boolean mustScan;
  private List<Integer> outOfSync = List.of();
  private Map<Integer, Long> laterStarts = Map.of();
  private LogConfig compactedBy;
  private TierSizes tierSizes;
  private FollowersAwaitingListing listingWaits;

  StatusPublisher() {
    publish();
  }

  ReplicaStatus current() {
    return current;
  }

  private void publish() {
    current =
        new ReplicaStatus(
            view,
            directory,
            electedNanos,
            recoveryPoint,
            behind,
            mayBeOlderCopy,
            fsyncsAll,
            requiresFsync,
            needsChecks,
            uncompactable,
            mustScan,
            outOfSync,
            laterStarts,
            compactedBy,
            tierSizes,
            listingWaits);
  }

  void view(PartitionView now) {
    view = now;
    publish();
  }

  void directory(ReplicaDirectory now) {
    directory = now;
    publish();
  }

  void electedNanos(long now) {
    electedNanos = now;
    publish();
  }

  void recoveryPoint(long now) {
    if (recoveryPoint != now) {
      recoveryPoint = now;
      publish();
    }
  }

  void behind(long now) {
    if (behind != now) {
      behind = now;
      publish();
    }
  }

  void mayBeOlderCopy(boolean now) {
    if (mayBeOlderCopy != now) {
      mayBeOlderCopy = now;
      publish();
    }
  }

  void fsyncsAll(boolean now) {
    if (fsyncsAll != now) {
      fsyncsAll = now;
      publish();
    }
  }

  void requiresFsync(boolean now) {
    if (requiresFsync != now) {
      requiresFsync = now;
      publish();
    }
  }

  void needsChecks(boolean now) {
    if (needsChecks != now) {
      needsChecks = now;
      publish();
    }
  }

  void uncompactable(boolean now) {
    if (uncompactable != now) {
      uncompactable = now;
      publish();
    }
  }

  void mustScan(boolean now) {
    if (mustScan != now) {
      mustScan = now;
      publish();
    }
  }

  void outOfSync(List<Integer> now) {
    if (!Objects.equals(outOfSync, now)) {
      outOfSync = now;
      publish();
    }
  }

  void laterStarts(Map<Integer, Long> now) {
    laterStarts = now;
    publish();
  }

  void compactedBy(LogConfig now) {
    compactedBy = now;
    publish();
  }

  void tierSizes(TierSizes now) {
    if (!Objects.equals(tierSizes, now)) {
      tierSizes = now;
      publish();
    }
  }

  void listingWaits(FollowersAwaitingListing now) {
    listingWaits = now;
    publish();
  }
}
