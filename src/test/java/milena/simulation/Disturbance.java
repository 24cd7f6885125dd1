package milena.simulation;

import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** Happens to a cluster in which nothing is broken. Kafka would lose no record. */
enum Disturbance {
  NARROW_LINKS,
  /** A burst of writes, which takes seconds on a narrow link. */
  BURST,
  /** The broker's links to some brokers are cut, for less than it takes to degrade one. */
  BRIEF_CUT,
  BRIEF_DISK_STALL,
  /** A follower restarts, and finds a backlog. */
  RESTART,
  /** The controllers lose their majority while all followers are down. */
  LOST_QUORUM;

  /** Each brief fault ends this long before its threshold, which the clocks' drift may use up. */
  private static final double BRIEF = 0.7;

  /**
   * @param burst writes a burst with acks=1
   * @param pass lets some milliseconds pass
   */
  void happen(ReplicationWorld world, Runnable burst, LongConsumer pass) {
    Random random = world.random();
    SimulatedBroker victim = world.anyBroker();
    int leader = world.decided(0).leader();
    List<SimulatedBroker> followers =
        world.brokers().stream().filter(each -> each.id != leader).toList();
    long briefMs = 1 + random.nextLong((long) (BRIEF * world.patience.stallMs()));
    switch (this) {
      case NARROW_LINKS -> {
        int bytesPerSecond = 800 + random.nextInt(1_500);
        world.network.narrow(
            (from, to) ->
                from == victim.id || to == victim.id ? bytesPerSecond : Integer.MAX_VALUE);
        burst.run();
      }
      case BURST -> burst.run();
      case BRIEF_CUT -> {
        followers.stream()
            .filter(any -> random.nextBoolean())
            .forEach(each -> world.network.cut(leader, each.id));
        pass.accept(briefMs);
        world.network.heal();
      }
      case BRIEF_DISK_STALL -> {
        victim.process().delayDisk(Integer.MAX_VALUE);
        pass.accept(briefMs);
        victim.process().delayDisk(0);
      }
      case RESTART -> {
        List<SimulatedBroker> stopped =
            followers.subList(random.nextInt(followers.size()), followers.size());
        stopped.forEach(SimulatedBroker::shutDown);
        pass.accept(random.nextInt(4_000));
        burst.run();
        stopped.forEach(each -> each.startIn(random.nextInt(4_000)));
      }
      case LOST_QUORUM -> {
        followers.forEach(SimulatedBroker::kill);
        IntStream.range(1, SimulatedQuorum.VOTERS).forEach(world.quorum::crash);
        pass.accept(random.nextInt(20_000));
        IntStream.range(1, SimulatedQuorum.VOTERS).forEach(world.quorum::start);
        followers.forEach(each -> each.startIn(random.nextInt(2_000)));
      }
    }
  }
}
