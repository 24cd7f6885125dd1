package milena.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.ProcessCluster;

/**
 * Makes an operator's mistakes, one at a time and between the other faults. One intact copy of each
 * acknowledged record always remains, so every checker must still pass. Its lines in the diary
 * start with "operator".
 */
final class Operator {
  enum Action {
    RESTORE_SNAPSHOT,
    /** The other nodes are stopped too, so the restored node could lead. */
    RESTORE_SNAPSHOT_AND_START_FIRST,
    DAMAGE_FILES,
    DAMAGE_FILES_AND_START_FIRST,
    DELETE_META_PROPERTIES,
    /** Any object, which is put back later. */
    DAMAGE_OBJECT,
    /** An object whose records are still on disk. The cluster must upload them again. */
    TRUNCATE_NEW_OBJECT,
    CHANGE_RETENTION_IN_PARTITION,
    SWAP_KEYS;

    /** Whether it takes seconds; the others wait for restarts or for retention. */
    boolean isQuick() {
      return this == DAMAGE_OBJECT || this == SWAP_KEYS;
    }
  }

  /**
   * What the actions work with.
   *
   * @param replicas of all topics with records, internal ones included
   */
  record Scene(
      ProcessCluster cluster,
      Faults faults,
      Replicas replicas,
      History history,
      Path home,
      Random random,
      Consumer<String> diary) {

    void log(String format, Object... values) {
      diary.accept("operator: " + format.formatted(values));
    }

    <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    /** Ends all other faults, and waits until all nodes run and all replicas are in sync. */
    boolean awaitCalm() throws InterruptedException {
      faults.mendAll();
      if (!require("all nodes run", () -> cluster.nodes().stream().allMatch(NodeProcess::isUp))) {
        return false;
      }
      Thread.sleep(1_000); // until then, a broker may still describe the ISR before a restart
      boolean isCalm = require("all replicas are in sync", replicas::areTogether);
      log("%s", isCalm ? "all replicas are in sync" : "out of sync: " + replicas.apart());
      return isCalm;
    }

    /** Waits for a condition. A timeout is a finding. */
    boolean require(String what, BooleanSupplier condition) {
      boolean holds =
          ProcessCluster.await(
              TIMEOUT_SECONDS,
              () -> {
                faults.noticeTheDead();
                return condition.getAsBoolean();
              });
      if (!holds) {
        log("TIMEOUT waiting until %s", what);
        history.found(Finding.Kind.NO_PROGRESS, "the operator waited in vain until " + what);
      }
      return holds;
    }
  }

  private static final int TIMEOUT_SECONDS = 240;

  private final Scene scene;
  private final Set<Action> wanted;
  private final DiskMistakes disks;
  private final TierMistakes tier;
  private final KeyMistakes keys;
  private final Map<Action, Integer> counts = new EnumMap<>(Action.class);

  /** Each action has its turn before one is repeated. */
  private final List<Action> round = new ArrayList<>();

  /**
   * @param beganMs no record is older
   */
  Operator(Scene scene, Set<Action> wanted, long beganMs) {
    this.scene = scene;
    this.wanted = wanted;
    this.disks = new DiskMistakes(scene);
    this.tier = new TierMistakes(scene, beganMs);
    this.keys = new KeyMistakes(scene);
  }

  /** Takes the first snapshots. Call it while nothing is broken. */
  void prepare() throws InterruptedException, IOException {
    if (!wanted.stream().allMatch(Action::isQuick)) {
      for (int node : scene.cluster().ids()) {
        disks.snapshotRunning(node);
      }
    }
  }

  /** Makes one mistake, and returns when the next one is safe. */
  void act() throws InterruptedException, IOException {
    if (round.isEmpty()) {
      round.addAll(wanted);
      Collections.shuffle(round, scene.random());
    }
    Action action = round.remove(0);
    int number = 1 + counts.values().stream().mapToInt(Integer::intValue).sum();
    counts.merge(action, 1, Integer::sum);
    scene.log("BEGIN %d %s", number, action);
    switch (action) {
      case RESTORE_SNAPSHOT -> disks.restoreSnapshot(false);
      case RESTORE_SNAPSHOT_AND_START_FIRST -> disks.restoreSnapshot(true);
      case DAMAGE_FILES -> disks.damageFiles(false);
      case DAMAGE_FILES_AND_START_FIRST -> disks.damageFiles(true);
      case DELETE_META_PROPERTIES -> disks.deleteMetaProperties();
      case DAMAGE_OBJECT -> tier.damageObject();
      case TRUNCATE_NEW_OBJECT -> tier.truncateNewObject();
      case CHANGE_RETENTION_IN_PARTITION -> tier.changeRetentionInPartition();
      case SWAP_KEYS -> keys.swap();
    }
    scene.log("END %d %s", number, action);
  }

  Map<Action, Integer> counts() {
    return counts;
  }
}
