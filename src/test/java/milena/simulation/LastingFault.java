package milena.simulation;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntBinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Leaves one broker running, but half broken. */
enum LastingFault {
  FULL_DISK,
  HUNG_DISK,
  SLOW_DISK,
  /** Any of its links with brokers and controllers are cut, each direction by itself. */
  CUT_LINKS,
  /** It reaches the controllers, but no broker. */
  CUT_FROM_BROKERS,
  SLOW_LINKS,
  LOSSY_LINKS,
  /** Its messages wait for most of each few seconds. */
  STUTTER;

  /** Returns the repair. */
  Runnable inject(ReplicationWorld world, SimulatedBroker victim) {
    Random random = world.random();
    switch (this) {
      case FULL_DISK -> victim.disk.leaveFree(200);
      case HUNG_DISK -> victim.process().delayDisk(Integer.MAX_VALUE);
      case SLOW_DISK -> victim.process().delayDisk(1_000 + random.nextInt(2_000));
      default -> {
        IntBinaryOperator delayMs = delays(world, victim.id);
        world.network.impair(
            (from, to) -> from == victim.id || to == victim.id ? delayMs.applyAsInt(from, to) : 0);
      }
    }
    return () -> {
      victim.disk.enlarge();
      victim.process().delayDisk(0);
      world.network.impair((from, to) -> 0);
    };
  }

  private IntBinaryOperator delays(ReplicationWorld world, int victim) {
    Random random = world.random();
    int periodMs = 1_500 + random.nextInt(3_000);
    Set<List<Integer>> cut =
        Stream.iterate(-SimulatedQuorum.VOTERS, id -> id <= world.brokers().size(), id -> id + 1)
            .flatMap(id -> Stream.of(List.of(id, victim), List.of(victim, id)))
            .filter(any -> random.nextInt(3) == 0)
            .collect(Collectors.toSet());
    return switch (this) {
      case CUT_LINKS -> (from, to) -> cut.contains(List.of(from, to)) ? Network.LOST : 0;
      case CUT_FROM_BROKERS -> (from, to) -> from > 0 && to > 0 ? Network.LOST : 0;
      case SLOW_LINKS -> (from, to) -> periodMs / 3;
      case LOSSY_LINKS -> (from, to) -> random.nextInt(4) > 0 ? Network.LOST : 0;
      default -> (from, to) -> Math.max(0, periodMs * 4 / 5 - (int) (world.nowMs() % periodMs));
    };
  }
}
