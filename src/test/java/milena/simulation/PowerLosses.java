package milena.simulation;

import java.util.Random;

/** Cuts the power of all machines once or twice. One of them may never return. */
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
  }

  private void retireBroker() {
    if (world.decided(0) != null) {
      world.anyBroker().killForGood();
    }
  }

  private void cutPower() {
    for (int each = 0; each < SimulatedQuorum.VOTERS; each++) {
      int voter = each;
      world.quorum.crash(voter);
      world.happenings.in(100 + random.nextInt(400), () -> world.quorum.start(voter));
    }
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
