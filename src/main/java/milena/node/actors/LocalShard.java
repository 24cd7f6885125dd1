package milena.node.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import scala.reflect.ClassTag;

/**
 * Runs one type of entity in a single shard on this broker, where its data is. The type is sharded
 * on a role that only this run has, so the shard coordinator and its state are local, too, and no
 * other node takes part in the allocation.
 *
 * @param started completes when the shard runs, which needs the run to be a member of the cluster
 */
record LocalShard<M>(ActorRef<ShardingEnvelope<M>> region, CompletionStage<Void> started) {
  private static final String RUN = "run-";
  private static final String PROBE = "probe";
  private static final String REGISTER_RETRY = "akka.cluster.sharding.ShardRegion$RegisterRetry";
  private static final List<Integer> REGISTRATION_RETRIES_MS = List.of(10, 20, 40, 80, 160, 320);

  /** The roles of a broker's run. Streams find a broker by the role with its id. */
  static List<String> roles(int brokerId) {
    return List.of("broker-" + brokerId, RUN + UUID.randomUUID());
  }

  /**
   * @param entities creates an entity from its id
   * @param probe any message; it starts the shard, and no entity receives it
   */
  static <M> LocalShard<M> start(
      ActorSystem<?> system,
      EntityTypeKey<M> type,
      Function<String, Behavior<M>> entities,
      Props props,
      M probe) {
    String role =
        Cluster.get(system).selfMember().getRoles().stream()
            .filter(each -> each.startsWith(RUN))
            .findAny()
            .orElseThrow();
    CompletableFuture<Void> started = new CompletableFuture<>();
    Behavior<M> probed =
        Behaviors.receiveMessage(
            message -> {
              started.complete(null);
              return Behaviors.stopped();
            });
    ActorRef<ShardingEnvelope<M>> region =
        ClusterSharding.get(system)
            .init(
                Entity.of(
                        type,
                        entity ->
                            entity.getEntityId().equals(PROBE)
                                ? probed
                                : entities.apply(entity.getEntityId()))
                    .withRole(role)
                    .withEntityProps(props)
                    .withMessageExtractor(new HashCodeMessageExtractor<>(1)));
    region.tell(new ShardingEnvelope<>(PROBE, probe));
    return new LocalShard<>(region, started);
  }

  /**
   * Call this when the run has become a member. The region then registers before its coordinator
   * exists, and by itself would repeat that only after 100 ms.
   */
  void retryRegistration(ActorSystem<?> system) {
    Object retry = system.dynamicAccess().getObjectFor(REGISTER_RETRY, ClassTag.Object()).get();
    for (int delayMs : REGISTRATION_RETRIES_MS) {
      system
          .scheduler()
          .scheduleOnce(
              Duration.ofMillis(delayMs),
              () -> region.unsafeUpcast().tell(retry),
              system.executionContext());
    }
  }
}
