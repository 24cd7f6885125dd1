package milena.simulation;

import java.util.Random;

/**
 * Cuts the power of all machines once or twice. One of them may never return. In a blackout, all
 * machines lose power at the same instant, between two disk operations of a broker.
 */
final class PowerLosses {
  private final ReplicationWorld world;
  private final Random random;

  PowerLosses(ReplicationWorld world) {
    this.world = world;
    this.random = world.random();
  }

  void schedule() {
    int atMs = 1_500 + random.nextInt(2_000);
    world.happenings.in(atMs, this::cutPower);
    if (random.nextInt(3) == 0) {
      world.happenings.in(atMs + random.nextInt(2_400), this::cutPower);
    }
    if (random.nextInt(3) == 0) {
      world.happenings.in(atMs - random.nextInt(1_200), this::retireBroker);
    }
    if (world.hasBlackouts) {
      world.happenings.every(2_500, () -> freezeWithin(80, world.anyBroker()));
    }
  }

  /**
   * A frozen disk has rejected the rest of the event's writes, so the power fails at that point.
   */
  void afterEach() {
    if (world.hasBlackouts && world.brokers().stream().anyMatch(each -> each.disk.isFrozen())) {
      restartControllers();
      for (SimulatedBroker broker : world.brokers()) {
        broker.losePower();
        broker.disk.unfreeze();
        broker.startIn(20 + random.nextInt(300));
      }
      if (random.nextBoolean()) {
        freezeWithin(40, world.anyBroker()); // during its recovery
      }
    }
  }

  /** Truncation and retention take too few disk operations for a random blackout to hit them. */
  void beforeRemovingRecords(SimulatedBroker broker) {
    if (world.hasBlackouts && random.nextBoolean()) {
      freezeWithin(16, broker);
    }
  }

  private void freezeWithin(int operations, SimulatedBroker broker) {
    if (world.isFaulty()) {
      broker.disk.freezeAfter(random.nextInt(operations));
    }
  }

  private void retireBroker() {
    if (world.decided(0) != null) {
      world.anyBroker().killForGood();
    }
  }

  private void restartControllers() {
    for (int each = 0; each < SimulatedQuorum.VOTERS; each++) {
      int voter = each;
      world.quorum.crash(voter);
      world.happenings.in(100 + random.nextInt(400), () -> world.quorum.start(voter));
    }
  }

  private void cutPower() {
    restartControllers();
    for (SimulatedBroker broker : world.brokers()) {
      world.happenings.in(
          random.nextInt(30),
          () -> {
            broker.losePower();
            broker.startIn(100 + random.nextInt(random.nextInt(3) == 0 ? 5_000 : 600));
          });
    }
  }
}
