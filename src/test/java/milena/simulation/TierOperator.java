package milena.simulation;

import java.util.List;
import java.util.Random;
import milena.tiering.core.StoredSegment;

/** An operator who deletes, shortens and corrupts remote objects, or wipes all replicas. */
final class TierOperator {
  /** Only where listings are prompt and nothing else loses records. */
  final boolean wipes;

  private final boolean damages;
  private final ReplicationWorld world;
  private final SimulatedTiering tiering;
  private final Random random;

  TierOperator(ReplicationWorld world, SimulatedTiering tiering, boolean wipes, boolean damages) {
    this.world = world;
    this.tiering = tiering;
    this.random = world.random();
    this.wipes = wipes;
    this.damages = damages;
    if (wipes) {
      world.happenings.in(2_000 + random.nextInt(3_000), this::wipe);
    }
    if (damages) {
      world.happenings.every(300, this::damage);
    }
  }

  private void damage() {
    List<StoredSegment> objects = tiering.store.intact();
    if (!world.isFaulty() || objects.isEmpty() || random.nextBoolean()) {
      return;
    }
    // Mostly a recent one, whose records some replicas still have.
    int back = random.nextInt(random.nextBoolean() ? objects.size() : Math.min(3, objects.size()));
    StoredSegment object = objects.get(objects.size() - 1 - back);
    world.trace("an operator damages %s", object.id());
    tiering.invariants.damaged(object);
    if (random.nextInt(3) == 0) {
      tiering.store.delete(object, 0);
    } else {
      tiering.store.damage(object, random.nextBoolean());
    }
    if (random.nextBoolean()) {
      tiering.skipAnHour();
    }
  }

  /** Whether this upload has left only a part of its object. */
  boolean cutsShort(StoredSegment object) {
    boolean isCut = damages && world.isFaulty() && random.nextInt(8) == 0;
    if (isCut) {
      tiering.invariants.damaged(object);
      tiering.store.damage(object, true);
    }
    return isCut;
  }

  private void wipe() {
    world.trace("an operator wipes all disks");
    tiering.invariants.wiped();
    for (SimulatedBroker broker : world.brokers()) {
      broker.kill();
      broker.disk.root().remove(SimulatedBroker.LOG_DIRECTORY);
      broker.onFilesLost();
      broker.startIn(20 + random.nextInt(1_000));
    }
  }
}
