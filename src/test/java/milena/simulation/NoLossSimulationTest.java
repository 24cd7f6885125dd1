package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import milena.common.Problem;
import milena.metadata.BrokerImage;
import milena.metadata.Degradation;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.testing.Cases;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Produces with acks=1, and checks {@code NoLossWithoutFault}: only a leader that was fenced may
 * lose an acknowledged record, and it must set that record aside and report it.
 */
public class NoLossSimulationTest extends JUnitSuite {
  private static final long SETTLE_MS = 200_000;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void disturbancesCostNoRecordAndDegradeNobody() {
    inWorlds(
        trial -> {
          for (int i = 0; i < 4; i++) {
            trial.disturb();
          }
          trial.settle();
          assertEquals("NoDegradationWithoutFault", Set.of(), trial.degraded);
        });
  }

  @Test
  public void aDegradationCostsNoRecord() {
    inWorlds(
        trial -> {
          trial.disturb();
          LastingFault fault = trial.any(LastingFault.values());
          boolean hitsLeader = trial.partition().hasLeader() && trial.world.random().nextBoolean();
          SimulatedBroker victim =
              hitsLeader ? trial.world.broker(trial.partition().leader()) : trial.world.anyBroker();
          Runnable repair = fault.inject(trial.world, victim);
          trial.burst();
          trial.pass(3_000 + trial.world.random().nextInt(20_000));
          repair.run();
          trial.settle();
        });
  }

  @Test
  public void aDegradedLeaderKeepsThePartitionWhileOnlyItHasAcknowledgedRecords() {
    try (Trial trial = new Trial(seeds.seed(), 3, 2)) {
      Runnable repair = LastingFault.CUT_FROM_BROKERS.inject(trial.world, trial.world.broker(1));
      trial.burst();
      trial.pass(20_000);
      assertEquals(Set.of(1), trial.degraded);
      repair.run();
      assertEquals(0, trial.settle());
    }
  }

  @Test
  public void aLeaderWithASlowDiskHandsOverUnderLoadAndLeadsAgainWithinAMinute() {
    try (Trial trial = new Trial(seeds.seed(), 3, 2)) {
      Runnable repair = LastingFault.SLOW_DISK.inject(trial.world, trial.world.broker(1));
      trial.pass(25_000);
      assertNotEquals(1, trial.partition().leader());
      repair.run();
      trial.pass(60_000);
      assertEquals(1, trial.partition().leader());
      trial.settle();
    }
  }

  @Test
  public void aSilentLeaderSetsAsideWhatItsSuccessorLacksEvenAfterARestart() {
    try (Trial trial = new Trial(seeds.seed(), 3, 2)) {
      SimulatedBroker leader = trial.world.broker(1);
      trial.world.cutOff(leader);
      trial.burst();
      trial.pass(5_000);
      leader.shutDown();
      trial.world.network.heal();
      leader.startIn(0);
      assertTrue(trial.settle() > 0);
    }
  }

  @Test
  public void aReassignmentCostsNoRecord() {
    inWorlds(
        trial -> {
          Disturbance.NARROW_LINKS.happen(trial.world, trial::burst, trial::pass);
          List<Integer> brokers = new ArrayList<>(trial.partition().replicas());
          Collections.shuffle(brokers, trial.world.random());
          trial.reassign(brokers.subList(0, 2));
          assertEquals(0, trial.settle());
        });
  }

  /** It is out of the ISR, and its last offset equals the high watermark, which stands still. */
  @Test
  public void aFollowerThatCannotFetchLeavesTheIsrOnce() {
    try (Trial trial = new Trial(seeds.seed(), 2, 2)) {
      int before = trial.partition().partitionEpoch();
      trial.world.network.cut(2, 1);
      trial.pass(100_000);
      assertEquals(List.of(1), trial.partition().isr());
      assertEquals(before + 1, trial.partition().partitionEpoch());
    }
  }

  private void inWorlds(Consumer<Trial> script) {
    for (int i = 0; i < Integer.getInteger("simulation.worlds", Cases.of(25)); i++) {
      SplittableRandom random = new SplittableRandom(seeds.seed() + i);
      int brokers = random.nextInt(3) == 0 ? 5 : 3;
      try (Trial trial = new Trial(random.nextLong(), brokers, 1 + random.nextInt(3))) {
        script.accept(trial);
      } catch (AssertionError e) {
        throw new AssertionError("In world " + i, e);
      }
    }
  }

  private static final class Trial implements AutoCloseable {
    final ReplicationWorld world;
    final Set<Integer> degraded = new HashSet<>();
    private final ProductLog log;
    private final Map<Entry, ReplicaDriver> acknowledged = new HashMap<>();

    /** The leader epochs that ended with the fencing of their leader. */
    private final Set<Integer> failedEpochs = new HashSet<>();

    private PartitionImage last;
    private boolean isProducing = true;

    Trial(long seed, int brokers, int minInSync) {
      world =
          new ReplicationWorld(
              seed,
              brokers,
              Map.of("min.insync.replicas", "" + minInSync),
              new Patience(30_000, 3_000));
      log = new ProductLog(world);
      while (world.replicas(0).stream().anyMatch(each -> each.view() == null)) {
        pass(500);
      }
      world.happenings.every(300, this::produce);
      pass(2_000);
    }

    PartitionImage partition() {
      return world.decided(0);
    }

    <T> T any(T[] choices) {
      return choices[world.random().nextInt(choices.length)];
    }

    void disturb() {
      any(Disturbance.values()).happen(world, this::burst, this::pass);
      pass(8_000 + world.random().nextInt(5_000));
    }

    void reassign(List<Integer> brokers) {
      NewReplicas move = new NewReplicas("t", 0, Optional.of(List.copyOf(brokers)));
      world.quorum.controllers().forEach(each -> each.reassign(move));
    }

    void burst() {
      IntStream.range(0, 100).forEach(any -> produce());
    }

    /** Clients write to every broker that thinks it leads. */
    private void produce() {
      for (ReplicaDriver replica : world.replicas(0)) {
        if (isProducing && replica.leads()) {
          replica.produceToLeader(entry -> acknowledged.put(entry, replica));
        }
      }
    }

    void pass(long ms) {
      world.happenings.runUntil(world.nowMs() + ms, this::afterEvent);
    }

    private void afterEvent() {
      world.afterEvent(log);
      PartitionImage now = partition();
      if (last != null && last.hasLeader() && now.leader() != last.leader()) {
        BrokerImage former = world.quorum.image().brokers().get(last.leader());
        if (former.fenced()) {
          failedEpochs.add(last.leaderEpoch());
        }
      }
      last = now;
      world.quorum.image().degradations().keySet().stream()
          .filter(id -> Degradation.affects(world.quorum.image(), id))
          .forEach(degraded::add);
    }

    /** Waits until all replicas agree, checks the records, and returns how many were lost. */
    int settle() {
      isProducing = false;
      long deadlineMs = world.nowMs() + SETTLE_MS;
      do {
        pass(2_000);
        assertTrue("ImageConverges: " + partition(), world.nowMs() < deadlineMs);
      } while (!hasConverged());
      ReplicaDriver leader = world.replica(partition().leader(), 0);
      List<Entry> lost = acknowledged.keySet().stream().filter(each -> !leader.has(each)).toList();
      for (Entry entry : lost) {
        ReplicaDriver former = acknowledged.get(entry);
        assertTrue(
            "NoLossWithoutFault: %s lacks %s".formatted(leader, entry),
            failedEpochs.stream().anyMatch(epoch -> epoch >= entry.epoch()));
        assertTrue(entry + " is set aside", former.files.setAside().contains(entry));
        assertTrue(
            entry + " is reported",
            former.broker.process().problems.own().stream()
                .anyMatch(each -> each.kind() == Problem.Kind.DATA_LOSS));
      }
      return lost.size();
    }

    private boolean hasConverged() {
      PartitionImage now = partition();
      return !now.reassignment().isUnderWay()
          && now.isr().containsAll(now.replicas())
          && now.isr().stream()
                  .map(id -> world.replica(id, 0).log().logEndOffset())
                  .distinct()
                  .count()
              == 1;
    }

    @Override
    public void close() {
      world.brokers().forEach(SimulatedBroker::kill);
      log.close();
    }
  }
}
