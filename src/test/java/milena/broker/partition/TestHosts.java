package milena.broker.partition;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import milena.common.config.BrokerConfig.Upkeep;
import milena.common.config.ConfigLayers;
import milena.record.KeySource;
import milena.tiering.runtime.TierWork;

/** Hosts for replicas without a node. */
public final class TestHosts {
  private static final long LAG_MAX_MS = 30_000;

  private TestHosts() {}

  /** A host without replication, with Kafka's default settings. */
  public static ReplicaHost alone(
      int brokerId,
      PartitionRegistry registry,
      LongSupplier clock,
      Executor blocking,
      Consumer<ReplicaDirectory> directoryFailed) {
    return alone(brokerId, registry, clock, blocking, directoryFailed, Optional.empty());
  }

  static ReplicaHost alone(
      int brokerId,
      PartitionRegistry registry,
      LongSupplier clock,
      Executor blocking,
      Consumer<ReplicaDirectory> directoryFailed,
      Optional<TierWork> tier) {
    UpkeepSettings defaults = new UpkeepSettings(Upkeep.of(ConfigLayers.of(Map.of())));
    return new ReplicaHost(
        brokerId,
        registry,
        clock,
        any -> blocking,
        any -> Runnable::run,
        defaults,
        directoryFailed,
        new ReplicationServices(LAG_MAX_MS),
        KeySource.NONE,
        tier);
  }
}
