package milena.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import milena.common.config.LogConfig.Retention;
import milena.common.config.LogConfig.Tiering;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TieredTopics;

/**
 * This class adds tiering to a world: the topic's settings, remote storage, and their faults. Its
 * topic has one partition.
 */
final class SimulatedTiering {
  /** The wall clock runs so much faster than the world, so that long pauses end in it. */
  static final int CLOCK_SPEED = 200;

  static final int BATCH_RECORDS = 2;
  static final int BATCH_BYTES = 83;
  private static final String COPY_DISABLE = "remote.log.copy.disable";
  private static final int LEASE_MS = 150;
  private static final long HOUR_MS = 3_600_000;

  /** What an operator has made of the topic's settings. */
  private enum Mode {
    ON,
    NO_COPIES,
    OFF
  }

  final TierBug bug;
  final boolean unclean;
  final Retention limited;
  final TierOperator operator;

  /** How late the store may be with a call's effect, and its lists with that; world's time. */
  final int lateMs;

  final SimulatedStore store;

  /** The store of a broker with a wrong setting. It is empty at first. */
  final SimulatedStore wrongStore;

  final TierInvariants invariants;
  private final ReplicationWorld world;
  private final Random random;
  private final Retention local;
  private final boolean switches;
  private final boolean mistakes;

  private final List<Runnable> lateEffects = new ArrayList<>();
  private long skippedMs;
  private long awayUntilMs;

  private Mode mode = Mode.ON;
  private boolean keepsAll;

  /** A scripted world gets reliable remote storage and unlimited retention. */
  SimulatedTiering(ReplicationWorld world, TierBug bug) {
    this.world = world;
    this.random = world.random();
    this.bug = bug;
    boolean wipes = happens(8);
    boolean damages = !wipes && happens(3);
    this.unclean = !wipes && happens(3);
    this.switches = !wipes && happens(3);
    this.mistakes = !wipes && !damages && happens(5);
    this.lateMs = world.isScripted || wipes || happens(3) ? 0 : 100;

    this.limited =
        new Retention(true, limit(1_000, 8_000), limit(500 * CLOCK_SPEED, 4000 * CLOCK_SPEED));
    this.local = new Retention(true, limit(0, 1_000), limit(0, 500 * CLOCK_SPEED));
    this.store = new SimulatedStore(world.happenings);
    this.wrongStore = new SimulatedStore(world.happenings);
    this.invariants = new TierInvariants(world, this);
    this.operator = new TierOperator(world, this, wipes, damages);
    if (!world.isScripted) {
      world.happenings.every(600, this::fault);
    }
  }

  private boolean happens(int oneIn) {
    return !world.isScripted && random.nextInt(oneIn) == 0;
  }

  private long limit(int least, int most) {
    return world.isScripted || happens(3) ? -1 : least + random.nextInt(most - least);
  }

  long wallMs() {
    return world.nowMs() * CLOCK_SPEED + skippedMs;
  }

  /** What the brokers are told of the store's delays; by the wall clock. */
  long settleMs() {
    return 2L * lateMs * CLOCK_SPEED;
  }

  void addSettings(Map<String, String> settings) {
    settings.put(Tiering.ENABLE, "" + (mode != Mode.OFF));
    settings.put(COPY_DISABLE, "" + (mode == Mode.NO_COPIES));
    settings.put("remote.log.delete.on.disable", "true");
    settings.put("local.retention.bytes", "" + local.bytes());
    settings.put("local.retention.ms", "" + local.ms());
    if (!keepsAll) {
      settings.put("retention.bytes", "" + limited.bytes());
      settings.put("retention.ms", "" + limited.ms());
    }
  }

  static boolean isOn(ClusterImage image) {
    return TieredTopics.isTiered(image, "t");
  }

  static boolean uploads(ClusterImage image) {
    return isOn(image) && image.config(ReplicationWorld.CONFIG).get(COPY_DISABLE).equals("false");
  }

  static boolean limitsRetention(ClusterImage image) {
    return image.config(ReplicationWorld.CONFIG).containsKey("retention.bytes");
  }

  /** As {@code broker.session.timeout.ms}; by the wall clock. */
  long leaseMs() {
    return (long) LEASE_MS * CLOCK_SPEED;
  }

  /** The store that a broker uses until it is started again. */
  SimulatedStore drawStore() {
    return mistakes && world.isFaulty() && random.nextInt(3) == 0 ? wrongStore : store;
  }

  /** Whether each listing shows exactly what the right store has. */
  boolean hasTrueListings() {
    return lateMs == 0 && !mistakes;
  }

  boolean isAway() {
    return world.isFaulty() && world.nowMs() < awayUntilMs;
  }

  private void fault() {
    PartitionImage decided = world.decided(0);
    if (!world.isFaulty() || decided == null) {
      return;
    }
    if (random.nextInt(6) == 0) {
      awayUntilMs = world.nowMs() + random.nextInt(1000);
    }
    if (switches && random.nextBoolean()) {
      boolean isOn = isOn(world.quorum.image());
      switchTo(isOn ? Mode.values()[Math.min(2, random.nextInt(5))] : Mode.ON);
    }
    if (decided.hasLeader() && random.nextInt(5) == 0) {
      pause(world.broker(decided.leader()));
    }
    if (random.nextInt(4) == 0) {
      changeRetention();
    }
  }

  /** The operator lifts the limits while a broker is cut off, or puts them back. */
  private void changeRetention() {
    keepsAll = !keepsAll;
    if (keepsAll) {
      world.cutOff(world.brokers().get(random.nextInt(world.brokers().size())));
      world.happenings.in(300 + random.nextInt(1500), world.network::heal);
    }
    commitSettings();
  }

  private void switchTo(Mode wanted) {
    mode = wanted;

    if (mode == Mode.OFF && random.nextInt(3) == 0) {
      missTheSwitch(
          world.broker(
              Collections.max(
                      world.replicas(0),
                      Comparator.comparingLong(each -> each.log().localStartOffset()))
                  .id));
    }
    commitSettings();
  }

  /** The broker is down until tiering is on again, and is then the only one that runs. */
  private void missTheSwitch(SimulatedBroker absent) {
    world.happenings.in(500, () -> switchTo(Mode.ON));
    world.happenings.in(
        520,
        () ->
            world.brokers().stream()
                .filter(each -> each != absent)
                .forEach(each -> restartIn(900, each)));
    restartIn(540, absent);
  }

  private void restartIn(int ms, SimulatedBroker broker) {
    broker.kill();
    broker.startIn(ms);
  }

  private void commitSettings() {
    world.quorum.controllers().forEach(controller -> controller.configure(world.topicSettings()));
  }

  /** A leader is about to delete a segment: the worst moment for a pause. */
  void onDeleting(SimulatedBroker leader) {
    boolean empties = !isOn(leader.image());
    if (world.isFaulty() && random.nextInt(empties ? 3 : 40) == 0) {
      pause(leader);
      if (empties) {
        switchTo(Mode.ON);
      }
    }
  }

  /** A broker stands still with its calls. It wakes, and may work on before it hears any news. */
  private void pause(SimulatedBroker broker) {
    int ms = 300 + random.nextInt(1800);
    world.trace("%s is paused for %d ms", broker, ms);
    world.cutOff(broker);
    if (broker.isUp()) {
      broker.process().calls.pauseUntil(world.nowMs() + ms);
    }
    world.happenings.in(ms + random.nextInt(500), world.network::heal);
  }

  /** The faults are over. An operator mends the wrong settings and moves the stray objects. */
  void calmDown() {
    for (SimulatedBroker broker : world.brokers()) {
      if (broker.isUp() && broker.process().calls.store == wrongStore) {
        restartIn(0, broker);
      }
    }
    world.happenings.in(
        lateMs + 10,
        () -> {
          // No broker lists the objects of a topic once it has turned tiering off and deleted them.
          if (isOn(world.quorum.image())) {
            store.takeAll(wrongStore);
          }
        });
  }

  /** Another stretch without faults begins, an hour later: so each leader lists the store again. */
  void settle() {
    // No call takes effect an hour after it has timed out.
    List.copyOf(lateEffects).forEach(this::applyOnce);
    skipAnHour();
    store.settle();
    invariants.settle();
  }

  /** The effect of a call that has timed out. */
  void applyLate(long ms, Runnable effect) {
    lateEffects.add(effect);
    world.happenings.in(ms, () -> applyOnce(effect));
  }

  private void applyOnce(Runnable effect) {
    if (lateEffects.remove(effect)) {
      effect.run();
    }
  }

  void skipAnHour() {
    skippedMs += HOUR_MS;
  }
}
