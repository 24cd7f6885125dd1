package milena.streams.cluster.sharding;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.external.ExternalShardAllocation;
import akka.cluster.sharding.external.javadsl.ExternalShardAllocationClient;
import java.util.Map;
import java.util.TreeMap;
import milena.streams.ConsumerRebalanceEvent;
import milena.streams.TopicPartitionsAssigned;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims the shards of assigned partitions for this node. The shard of a revoked partition stays
 * until the next consumer claims it, so an eager rebalance restarts only the entities that move.
 */
final class ShardClaimer {
  private static final Logger LOG = LoggerFactory.getLogger(ShardClaimer.class);

  private ShardClaimer() {}

  static Behavior<ConsumerRebalanceEvent> create(ActorSystem<?> system, String entityType) {
    ExternalShardAllocationClient allocation =
        ExternalShardAllocation.get(system).getClient(entityType);
    return Behaviors.receiveMessage(
        event -> {
          if (event instanceof TopicPartitionsAssigned && event.topicPartitions().nonEmpty()) {
            Map<String, Address> shards = new TreeMap<>();
            event
                .getTopicPartitions()
                .forEach(each -> shards.put(Integer.toString(each.partition()), system.address()));
            // The update is local, so it takes effect even if its confirmation times out.
            allocation
                .setShardLocations(shards)
                .whenComplete(
                    (done, failure) -> {
                      if (failure == null) {
                        LOG.info(
                            "{} has claimed the shards {} of {}",
                            system.address(),
                            shards.keySet(),
                            entityType);
                      } else {
                        LOG.warn(
                            "Distributed Data has not confirmed the location of the shards {} of {}, so"
                                + " their entities may run on other nodes. Check that this node has"
                                + " akka.cluster.distributed-data.role.",
                            shards.keySet(),
                            entityType,
                            failure);
                      }
                    });
          }
          return Behaviors.same();
        });
  }
}
