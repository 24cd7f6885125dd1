package milena.node.actors;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.metadata.FormatVersion;
import milena.metadata.ImageSource;
import milena.metadata.decision.ReadableMetadata;
import milena.node.network.NodeSystem;

/**
 * Lets brokers of release 0.1 run in the same cluster. They run group coordinators with Cluster
 * Sharding, whose shard coordinator is on the oldest broker. This broker therefore joins that
 * sharding when such a broker appears, but hosts no group through it.
 */
final class GroupShards {
  private static final EntityTypeKey<Object> GROUP = EntityTypeKey.create(Object.class, "group");

  private GroupShards() {}

  /**
   * @param blocking starts sharding, which may take a while
   */
  static void serveEarlierReleases(ActorSystem<?> system, ImageSource images, Executor blocking) {
    AtomicBoolean isServed = new AtomicBoolean();
    images.subscribe(
        (old, now) -> {
          if (old.membership() != now.membership()
              && !isServed.get()
              && !ReadableMetadata.check(now, FormatVersion.WITH_SECURITY).ok()
              && isServed.compareAndSet(false, true)) {
            blocking.execute(
                () ->
                    PinnedShards.init(
                        system,
                        NodeSystem.BROKER_ROLE,
                        Entity.of(GROUP, entity -> Behaviors.stopped())));
          }
        });
  }
}
