package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.Map;
import java.util.SplittableRandom;
import milena.log.disk.DiskSpace;
import milena.metadata.Degradation;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * One of three or five brokers has a {@link LastingFault}. Besides the usual invariants, the
 * partition must keep taking writes with acks=all, and keep its leader.
 */
public class LastingFaultSimulationTest extends JUnitSuite {
  private static final long FAULT_MS = 60_000;

  /** As in the benchmark, the pauses of more than a second are added up. */
  private static final long PAUSE_MIN_MS = 1_000;

  /** The wrong end of a link may be degraded first. */
  private static final long PAUSED_MAX_MS = 15_000;

  private static final int ELECTIONS_MAX = 4;

  /** Leadership returns after the first incident, and may have to move again. */
  private static final int FLAPPING_ELECTIONS_MAX = ELECTIONS_MAX + 2;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void writesContinueUnderEachFault() {
    run(0, LastingFault.values().length);
  }

  @Test
  @Category(Slow.class)
  public void writesContinueInMoreWorlds() {
    run(LastingFault.values().length, Integer.getInteger("simulation.worlds", 48));
  }

  private void run(int from, int to) {
    for (int i = from; i < to; i++) {
      LastingFault fault = LastingFault.values()[i % LastingFault.values().length];
      try (Trial trial = new Trial(seeds.seed() + i, true)) {
        trial.requireWritesUnder(fault);
      } catch (Violation e) {
        throw new AssertionError(fault + " in world " + i, e);
      }
    }
  }

  @Test
  public void aLeaderThatCanOnlyConnectToTheControllersIsReplaced() {
    try (Trial trial = new Trial(seeds.seed(), true)) {
      int leader = trial.world.decided(0).leader();
      trial.world.network.impair(
          (from, to) -> to == leader || from == leader && to > 0 ? Network.LOST : 0);
      trial.requireWrites();
      assertFalse(trial.world.quorum.image().brokers().get(leader).fenced());
    }
  }

  @Test
  public void aSmallDiskIsDegradedWhenAFetchDoesNotFitAboveItsReserve() {
    try (Trial trial = new Trial(seeds.seed(), true)) {
      SimulatedBroker follower = trial.world.broker(2);
      DiskSpace space = follower.process().directory.space();
      follower.disk.leaveFree(50_000);
      trial.pass(2_000);
      assertFalse(Degradation.affects(trial.world.quorum.image(), follower.id));
      assertFalse(space.admit(DiskSpace.Writer.FOLLOWER, 50_000));
      trial.pass(2_000);
      assertFalse(space.isFull());
      assertTrue(Degradation.affects(trial.world.quorum.image(), follower.id));
    }
  }

  @Test
  public void withoutDegradationAFullDiskBreaksTheInvariant() {
    try (Trial trial = new Trial(seeds.seed(), false)) {
      Violation found =
          Assert.assertThrows(
              Violation.class, () -> trial.requireWritesUnder(LastingFault.FULL_DISK));
      assertTrue(found.getMessage(), found.getMessage().contains("TakesWrites"));
    }
  }

  @Test
  @Category(Slow.class)
  public void aFlappingFaultCausesFewElectionsAndTheBrokerReturns() {
    for (LastingFault fault : LastingFault.values()) {
      try (Trial trial = new Trial(seeds.seed() + fault.ordinal(), true)) {
        for (int flap = 0; flap < 8; flap++) {
          Runnable repair = fault.inject(trial.world, trial.victim);
          trial.pass(5_000);
          repair.run();
          trial.pass(trial.world.random().nextInt(15_000));
        }
        assertTrue(
            fault + ": " + trial.world.decided(0), trial.elections() <= FLAPPING_ELECTIONS_MAX);
        trial.pass(90_000);
        assertEquals("" + fault, trial.world.brokers().size(), trial.world.decided(0).isr().size());
      }
    }
  }

  /** A world with one producer, which always knows the leader. */
  private static final class Trial implements AutoCloseable {
    final ReplicationWorld world;
    final SimulatedBroker victim;
    private final ProductLog log;
    private long acknowledgedMs;
    private long pausedMs;

    Trial(long seed, boolean degrades) {
      SplittableRandom random = new SplittableRandom(seed);
      world =
          new ReplicationWorld(
              random.nextLong(),
              random.nextInt(3) == 0 ? 5 : 3,
              Map.of("min.insync.replicas", "2"),
              new Patience(30_000, degrades ? 3_000 : 0));
      log = new ProductLog(world);
      while (world.replicas(0).stream().anyMatch(each -> each.view() == null)) {
        pass(500);
      }
      victim = world.broker(1 + random.nextInt(2));
      world.happenings.every(200, this::produce);
      pass(2_000);
      pausedMs = 0;
    }

    private void produce() {
      if (world.decided(0).hasLeader()) {
        world
            .replica(world.decided(0).leader(), 0)
            .produce(world.newBatch(-1, -1, 1), true, this::onResponse);
      }
    }

    private void onResponse(Errors error) {
      if (error == Errors.NONE) {
        long gapMs = world.nowMs() - acknowledgedMs;
        pausedMs += gapMs > PAUSE_MIN_MS ? gapMs : 0;
        acknowledgedMs = world.nowMs();
      }
    }

    void requireWritesUnder(LastingFault fault) {
      fault.inject(world, victim);
      requireWrites();
    }

    void requireWrites() {
      pass(FAULT_MS);
      onResponse(Errors.NONE);
      if (pausedMs > PAUSED_MAX_MS || elections() > ELECTIONS_MAX) {
        throw new Violation(
            "TakesWrites",
            "paused for %d ms with %s: %s".formatted(pausedMs, victim, world.decided(0)));
      }
    }

    int elections() {
      return world.decided(0).leaderEpoch();
    }

    void pass(long ms) {
      world.happenings.runUntil(world.nowMs() + ms, () -> world.afterEvent(log));
    }

    @Override
    public void close() {
      world.brokers().forEach(SimulatedBroker::kill);
      log.close();
    }
  }
}
