package milena.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import milena.common.config.LogConfig.Tiering;
import milena.simulation.ReplicationWorld.Size;

/**
 * Runs a {@link ReplicationWorld} whose logs are compacted, with {@link CompactionFaults} and
 * {@link CompactionInvariants}. In the end the faults stop, and then the clients.
 */
final class CompactionWorld {
  enum Kind {
    /** Producers write and delete keys, and {@code cleanup.policy} may change. */
    KEYS,
    /** The same, until the topic stops being compacted and is tiered. */
    TIERED,
    /** The same with transactions and committed offsets, and the topics of their coordinators. */
    COORDINATORS;

    static Kind of(long seed) {
      return values()[Math.floorMod(seed, values().length)];
    }

    /** Returns the seed of this kind's n-th world, counted from about the given seed. */
    long seed(long first, int n) {
      return first - of(first).ordinal() + ordinal() + (long) n * values().length;
    }
  }

  static final long FAULTS_UNTIL_MS = 10_000;
  private static final long RECOVERY_MS = 20_000;
  private static final int ONE_RECORD_BYTES = 100;

  /** Longer than a broker keeps set-aside records for an operator. */
  private static final long MUCH_LATER_MS = Duration.ofDays(8).toMillis();

  /** Enough for a pass of the scans, and for two runs of the cleanup. */
  private static final int STORAGE_ROUNDS = 64;

  final ReplicationWorld world;
  final SimulatedClients clients;
  private final CompactionInvariants invariants;
  private final CompactionFaults faults;

  CompactionWorld(long seed) {
    Kind kind = Kind.of(seed);
    // The first values of a Random are alike for consecutive seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    int replicas = 2 + random.nextInt(2);
    int segmentBytes = any(random, List.of(ONE_RECORD_BYTES, 250, 250, 600));
    long retentionMs = kind != Kind.TIERED && random.nextInt(3) == 0 ? 3_000 : -1;
    int clockSpeed = kind == Kind.TIERED ? SimulatedTiering.CLOCK_SPEED : 1;
    Map<String, String> settings = new HashMap<>();
    boolean changesPolicy = random.nextBoolean();
    settings.put(
        "cleanup.policy",
        changesPolicy ? "delete" : retentionMs < 0 ? "compact" : "compact,delete");
    settings.put("retention.ms", "" + retentionMs);
    settings.put(
        "delete.retention.ms", "" + clockSpeed * any(random, List.of(1, 300, 300, 100_000)));
    settings.put("min.cleanable.dirty.ratio", any(random, List.of("0.01", "0.01", "0.5")));
    settings.put("min.compaction.lag.ms", "" + clockSpeed * any(random, List.of(0, 0, 0, 2_000)));
    settings.put("min.insync.replicas", "" + (1 + random.nextInt(replicas - 1)));
    settings.put("internal.segment.bytes", "" + segmentBytes);
    if (random.nextInt(8) == 0) {
      settings.put("flush.messages", "1");
    }
    if (kind == Kind.TIERED) {
      settings.put(Tiering.ENABLE, "false");
      settings.put("local.retention.bytes", "1");
    }
    int partitions = kind == Kind.COORDINATORS ? ReplicationWorld.OFFSETS + 1 : 1;
    world =
        new ReplicationWorld(
            random.nextLong(),
            new Size(replicas + 1, replicas, partitions),
            settings,
            Patience.OF_SCRIPTS,
            Bug.NONE,
            TierBug.NONE);
    world.trace("%s with %s", kind, settings);
    invariants = new CompactionInvariants(world, retentionMs);
    world.compaction = invariants;
    for (SimulatedBroker broker : world.brokers()) {
      broker.disk.useClock(world::wallMs);
      world.happenings.every(1_500, broker.disk::sync);
    }
    clients =
        new SimulatedClients(
            world, any(random, List.of(2, 8, 20)), segmentBytes == ONE_RECORD_BYTES ? 1 : 3);
    faults = new CompactionFaults(world, changesPolicy);
  }

  private static <T> T any(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  CompactionWorld run() {
    try (ProductLog log = new ProductLog(world)) {
      try {
        await(log, this::mustHaveTopics);
        world.happenings.every(250, invariants::check);
        world.setFaulty(true);
        clients.start();
        faults.start();
        world.happenings.runUntil(FAULTS_UNTIL_MS, log::check);
        world.setFaulty(false);
        await(log, invariants::mustServeAgain);
        clients.finish();
        await(log, clients::mustHaveFinished);
        await(log, invariants::mustBeComplete);
        invariants.check();
        await(log, this::mustNeedNoOperator);
      } finally {
        world.brokers().forEach(SimulatedBroker::kill);
      }
    }
    return this;
  }

  private void mustHaveTopics() {
    if (world.decided(0) == null) {
      throw new Violation("ServesAgain", "the topics are not created");
    }
  }

  private void mustNeedNoOperator() {
    for (SimulatedBroker broker : world.brokers()) {
      for (int round = 0; round < STORAGE_ROUNDS && broker.isUp(); round++) {
        broker.process().watchStorage(MUCH_LATER_MS);
      }
    }
    invariants.mustNeedNoOperator();
  }

  /** Lets time pass until the check passes, for a limited time. */
  private void await(ProductLog log, Runnable check) {
    long startMs = world.nowMs();
    for (long stepMs = 200; ; stepMs += stepMs / 2) {
      world.happenings.runUntil(world.nowMs() + stepMs, log::check);
      try {
        check.run();
        return;
      } catch (Violation notYet) {
        if (world.nowMs() - startMs > RECOVERY_MS) {
          throw notYet;
        }
      }
    }
  }
}
