package milena.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.Rollback;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.decision.RollbackDecisions;

/**
 * Restores all controllers from block-level snapshots, also of histories that were lost before,
 * while an operator changes the retention. Checks that no number is used twice, and knows which
 * deletions the operator wants.
 *
 * <p>A broker that knows none of the lost events can't reveal the rollback. If the controller
 * serves such a broker first, the two histories fork, and the checks of records end.
 */
final class MetadataRollbacks {
  static final long LEASE_MS = 400;

  /** A deposed controller responds for 800 ms, and a broker's clock may be a fifth slow. */
  private static final long OUTDATED_MS_MAX = 800 + LEASE_MS * 5 / 4;

  private static final String LIMIT = "retention.bytes";

  private final ReplicationWorld world;
  private final Random random;
  private final List<List<ClusterImage>> snapshots = new ArrayList<>();
  private final Set<String> usedNumbers = new HashSet<>();

  /** The images of the present history; these tell what is lost without {@link MetadataHistory}. */
  private List<ClusterImage> commits = new ArrayList<>(List.of(ClusterImage.EMPTY));

  private int restores;
  private boolean isUndeclared;
  private boolean hasForked;
  private boolean hasIgnoredEvidence;
  private int highestLeaderEpoch;
  private long limitedUntilMs = -OUTDATED_MS_MAX;

  MetadataRollbacks(ReplicationWorld world) {
    this.world = world;
    this.random = world.random();
    whileFaulty(500, () -> snapshots.add(List.copyOf(commits)));
    whileFaulty(900, this::changeRetention);
    whileFaulty(1_500 + random.nextInt(3_000), this::restore);
    whileFaulty(2_500, this::accept);
  }

  private void whileFaulty(long intervalMs, Runnable action) {
    world.happenings.every(
        intervalMs,
        () -> {
          if (world.isFaulty() && world.decided(0) != null) {
            action.run();
          }
        });
  }

  /** The controllers' clock. Elections are far more frequent here than one a second. */
  long wallMs() {
    return 1_800_000_000_000L + world.nowMs() * 4_999;
  }

  /** Whether the controllers have lost events, and don't know it yet. */
  boolean isUndeclared() {
    return isUndeclared;
  }

  boolean hasForked() {
    return hasForked;
  }

  /**
   * Whether the operator has set or accepted a retention limit, and has not removed it long ago.
   */
  boolean wantsExpiry() {
    return world.nowMs() - OUTDATED_MS_MAX <= limitedUntilMs;
  }

  private void changeRetention() {
    Map<String, String> settings = world.topicSettings();
    if (random.nextInt(3) == 0) {
      settings.put(LIMIT, "1000");
    }
    world.quorum.controllers().forEach(controller -> controller.configure(settings));
  }

  private void accept() {
    int epoch = Rollback.of(world.quorum.image()).epoch();
    for (SimulatedController each : world.quorum.controllers()) {
      each.carryOut(() -> RollbackDecisions.accept(each.image(), epoch), 0, done -> {});
    }
  }

  private void restore() {
    List<ClusterImage> snapshot =
        snapshots.isEmpty() ? commits : snapshots.get(random.nextInt(snapshots.size()));
    if (snapshot.contains(world.quorum.image())) {
      return;
    }
    commits = new ArrayList<>(snapshot);
    restores++;
    isUndeclared = true;
    world.quorum.restore(commits.get(commits.size() - 1));
    int stoppedOfTwo = random.nextInt(3);
    for (SimulatedBroker broker : world.brokers()) {
      if (random.nextInt(2) < stoppedOfTwo) {
        broker.kill();
        broker.startIn(20 + random.nextInt(1_000));
      }
    }
  }

  boolean isInPresentHistory(ClusterImage image) {
    return commits.lastIndexOf(image) >= 0;
  }

  /** The controller serves a broker that knows this image. */
  void onServed(ClusterImage known) {
    if (isUndeclared && !hasForked && !hasIgnoredEvidence) {
      hasForked =
          isInPresentHistory(known)
              || Rollback.of(known).epoch() < Rollback.of(world.quorum.image()).epoch();
      hasIgnoredEvidence = !hasForked;
      world.trace("a broker is served before the rollback is declared; unavoidably: %s", hasForked);
    }
  }

  void onCommitted(ClusterImage before, List<MetadataEvent> events, ClusterImage now) {
    commits.add(now);
    int epoch = Rollback.of(now).epoch();
    if (epoch != Rollback.of(before).epoch()) {
      if (restores == 0) {
        throw new Violation("NoFalseRollback", Rollback.of(now).toString());
      } else if (epoch <= highestLeaderEpoch && restores <= 2) {
        throw new Violation("NumbersAreUnique", "leader epoch " + epoch + " is used again");
      }
      // After several skips, only a broker that has seen the last one knows how far they went.
      isUndeclared = epoch <= highestLeaderEpoch;
    }
    boolean isChosen = Rollback.isPending(before) && !Rollback.isPending(now);
    for (MetadataEvent event : events) {
      if (event instanceof PartitionChanged changed) {
        highestLeaderEpoch = Math.max(highestLeaderEpoch, changed.partition().leaderEpoch());
      } else if (event instanceof ProducerIdsAllocated allocated) {
        mustBeNew("the block of producer ids below " + allocated.nextProducerId());
      } else if (event instanceof BrokerRegistered registered) {
        mustBeNew("broker epoch " + registered.broker().epoch());
      } else if (event instanceof ConfigsReplaced replaced) {
        isChosen |= replaced.resource().equals(ReplicationWorld.CONFIG);
      }
    }
    if (isChosen) {
      boolean isLimited = now.config(ReplicationWorld.CONFIG).containsKey(LIMIT);
      limitedUntilMs = isLimited ? Long.MAX_VALUE : Math.min(limitedUntilMs, world.nowMs());
    }
  }

  private void mustBeNew(String number) {
    if (!usedNumbers.add(number) && !(isUndeclared && hasForked)) {
      throw new Violation("NumbersAreUnique", number + " is used again");
    }
  }
}
