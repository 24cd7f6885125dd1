package milena.node.actors;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.sharding.ShardCoordinator$Internal$Register;
import akka.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akka.cluster.sharding.typed.ShardingMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.dispatch.Futures;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * Allocates each shard to the broker with the same id, permanently: replicas need that broker's log
 * directories.
 *
 * <p>Entity ids begin with the broker id and a slash ({@code 3/topic-0}); the part before the slash
 * is the shard. Brokers are found by their role ({@link #role}), which stays the same when the
 * address changes.
 */
final class PinnedShards extends AbstractShardAllocationStrategy {
  private static final Logger LOG = LoggerFactory.getLogger(PinnedShards.class);

  private final Cluster cluster;
  private final String entityType;

  private PinnedShards(Cluster cluster, String entityType) {
    this.entityType = entityType;
    this.cluster = cluster;
  }

  /** Starts sharding of an entity type on the nodes that have this role, with pinned shards. */
  static <M> akka.actor.typed.ActorRef<ShardingEnvelope<M>> init(
      ActorSystem<?> system, String role, Entity<M, ShardingEnvelope<M>> entity) {
    // Each entity type needs its own strategy, since Akka stops it with its shard coordinator.
    return ClusterSharding.get(system)
        .init(
            entity
                .withRole(role)
                .withMessageExtractor(extractor())
                .withAllocationStrategy(
                    new PinnedShards(
                        Cluster.get(system.classicSystem()), entity.typeKey().name())));
  }

  /** The role that identifies a broker among the cluster's members. */
  static String role(int brokerId) {
    return "broker-" + brokerId;
  }

  /** Extracts shard and entity ids for all pinned entity types. */
  static <M> ShardingMessageExtractor<ShardingEnvelope<M>, M> extractor() {
    return new ShardingMessageExtractor<>() {
      @Override
      public String entityId(ShardingEnvelope<M> envelope) {
        return envelope.entityId();
      }

      @Override
      public String shardId(String entityId) {
        int slash = entityId.indexOf('/');
        return slash < 0 ? entityId : entityId.substring(0, slash);
      }

      @Override
      public M unwrapMessage(ShardingEnvelope<M> envelope) {
        return envelope.message();
      }
    };
  }

  /**
   * Allocates the shard on its broker. While that broker is absent the allocation fails, and the
   * requesting region retries. Messages wait there, in bounded number.
   */
  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> regions) {
    Address broker = addressOf("broker-" + shardId);
    for (ActorRef region : regions.keySet()) {
      if (isAt(region, broker)) {
        return Futures.successful(region);
      }
    }
    if (isAt(requester, broker) && requester.path().name().equals(entityType)) {
      registerAgain(requester);
    }
    return Futures.failed(new BrokerAbsent("Broker " + shardId + " is not in the cluster now."));
  }

  private boolean isAt(ActorRef region, Address node) {
    Address address = region.path().address();
    return (address.hasLocalScope() ? cluster.selfAddress() : address).equals(node);
  }

  /**
   * After a quick restart at the same address, Akka's death watch can report the new region as
   * terminated. The region does not learn that, and its broker would never open a replica.
   */
  private void registerAgain(ActorRef region) {
    LOG.info("Registering the shard region {} again", region.path());
    cluster
        .system()
        .actorSelection("/system/sharding/" + entityType + "Coordinator/singleton/coordinator")
        .tell(new ShardCoordinator$Internal$Register(region), region);
  }

  /** Shards never move. */
  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> regions, Set<String> inProgress) {
    return Futures.successful(Set.of());
  }

  private Address addressOf(String role) {
    for (Member member : cluster.state().getMembers()) {
      if (member.status() == MemberStatus.up() && member.hasRole(role)) {
        return member.address();
      }
    }
    return null;
  }

  private static final class BrokerAbsent extends RuntimeException {
    BrokerAbsent(String message) {
      super(message, null, false, false);
    }
  }
}
