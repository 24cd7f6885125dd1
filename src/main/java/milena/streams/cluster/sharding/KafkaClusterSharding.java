package milena.streams.cluster.sharding;

import akka.actor.ClassicActorSystemProvider;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akka.cluster.sharding.typed.ShardingMessageExtractor;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import milena.streams.ConsumerRebalanceEvent;
import milena.streams.ConsumerSettings;
import milena.streams.javadsl.MetadataClient;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.utils.Utils;

/**
 * Runs sharded entities on the node that consumes their keys. A message extractor makes each
 * partition a shard, and the {@link #rebalanceListener} moves the shard to its consumer. The entity
 * type needs Akka's {@code ExternalShardAllocationStrategy}, and each record's key must be its
 * entity's id in UTF-8. It is thread-safe.
 */
public final class KafkaClusterSharding implements Extension {
  private static final ExtensionId<KafkaClusterSharding> ID =
      new ExtensionId<>() {
        @Override
        public KafkaClusterSharding createExtension(ActorSystem<?> system) {
          return new KafkaClusterSharding(system);
        }
      };

  private final ActorSystem<?> system;
  private final Map<String, ActorRef<ConsumerRebalanceEvent>> listeners = new ConcurrentHashMap<>();

  private KafkaClusterSharding(ActorSystem<?> system) {
    this.system = system;
  }

  /** Returns the instance of the application's typed or classic actor system. */
  public static KafkaClusterSharding get(ClassicActorSystemProvider system) {
    return ID.apply(Adapter.toTyped(system.classicSystem()));
  }

  /**
   * Returns an extractor for messages in a {@link ShardingEnvelope}.
   *
   * @param kafkaPartitions must be the same on all nodes; otherwise an entity can run twice
   */
  public <M> KafkaShardingMessageExtractor<M> messageExtractor(int kafkaPartitions) {
    return new KafkaShardingMessageExtractor<>(kafkaPartitions);
  }

  /**
   * As {@link #messageExtractor(int)}, with the topic's current partition count. The result fails
   * with {@link UnknownTopicOrPartitionException} if the topic doesn't exist.
   */
  public <M> CompletionStage<KafkaShardingMessageExtractor<M>> messageExtractor(
      String topic, Duration timeout, ConsumerSettings<?, ?> settings) {
    return partitionCount(topic, timeout, settings).thenApply(this::messageExtractor);
  }

  /** As {@link #messageExtractor(int)}, for messages that contain their entity's id. */
  public <M> KafkaShardingNoEnvelopeExtractor<M> messageExtractorNoEnvelope(
      int kafkaPartitions, Function<M, String> entityIdExtractor) {
    return new KafkaShardingNoEnvelopeExtractor<>(kafkaPartitions, entityIdExtractor);
  }

  /**
   * As {@link #messageExtractor(String, Duration, ConsumerSettings)}, for messages that contain
   * their entity's id.
   */
  public <M> CompletionStage<KafkaShardingNoEnvelopeExtractor<M>> messageExtractorNoEnvelope(
      String topic,
      Duration timeout,
      Function<M, String> entityIdExtractor,
      ConsumerSettings<?, ?> settings) {
    return partitionCount(topic, timeout, settings)
        .thenApply(count -> messageExtractorNoEnvelope(count, entityIdExtractor));
  }

  /**
   * Returns the actor that moves the shards of assigned partitions to this node. Pass it through
   * {@code Adapter.toClassic} to {@code withRebalanceListener}, for one consumer group only.
   */
  public ActorRef<ConsumerRebalanceEvent> rebalanceListener(EntityTypeKey<?> typeKey) {
    return listeners.computeIfAbsent(typeKey.name(), this::startListener);
  }

  /** As {@link #rebalanceListener(EntityTypeKey)}, for Scala. */
  public ActorRef<ConsumerRebalanceEvent> rebalanceListener(
      akka.cluster.sharding.typed.scaladsl.EntityTypeKey<?> typeKey) {
    return listeners.computeIfAbsent(typeKey.name(), this::startListener);
  }

  private ActorRef<ConsumerRebalanceEvent> startListener(String entityType) {
    String name = "milena-shard-claimer-" + URLEncoder.encode(entityType, StandardCharsets.UTF_8);
    return system.systemActorOf(ShardClaimer.create(system, entityType), name, Props.empty());
  }

  private CompletionStage<Integer> partitionCount(
      String topic, Duration timeout, ConsumerSettings<?, ?> settings) {
    // An auto-created topic would have the broker's default count, which the shards would keep.
    ConsumerSettings<?, ?> lookup = settings.withProperty("allow.auto.create.topics", "false");
    MetadataClient client =
        MetadataClient.create(lookup, timeout, system, system.executionContext());
    return client
        .getPartitionsFor(topic)
        .whenComplete((partitions, failure) -> client.close())
        .thenApply(
            partitions -> {
              if (partitions.isEmpty()) {
                throw new UnknownTopicOrPartitionException(
                    "The topic "
                        + topic
                        + " doesn't exist. Create it before sharding by its partitions.");
              }
              return partitions.size();
            });
  }

  /** Maps an entity id to the partition that Kafka's default partitioner selects for that key. */
  private abstract static class PartitionExtractor<E, M> extends ShardingMessageExtractor<E, M> {
    private final int kafkaPartitions;

    PartitionExtractor(int kafkaPartitions) {
      if (kafkaPartitions < 1) {
        throw new IllegalArgumentException(
            "kafkaPartitions must be at least 1, not " + kafkaPartitions);
      }
      this.kafkaPartitions = kafkaPartitions;
    }

    public int kafkaPartitions() {
      return kafkaPartitions;
    }

    @Override
    public String shardId(String entityId) {
      int hash = Utils.murmur2(entityId.getBytes(StandardCharsets.UTF_8));
      return Integer.toString(Utils.toPositive(hash) % kafkaPartitions);
    }
  }

  /** Routes a {@link ShardingEnvelope} to the shard of its entity's partition. */
  public static final class KafkaShardingMessageExtractor<M>
      extends PartitionExtractor<ShardingEnvelope<M>, M> {
    private KafkaShardingMessageExtractor(int kafkaPartitions) {
      super(kafkaPartitions);
    }

    @Override
    public String entityId(ShardingEnvelope<M> envelope) {
      return envelope.entityId();
    }

    @Override
    public M unwrapMessage(ShardingEnvelope<M> envelope) {
      return envelope.message();
    }
  }

  /** Routes a message that contains its entity's id to the shard of that entity's partition. */
  public static final class KafkaShardingNoEnvelopeExtractor<M> extends PartitionExtractor<M, M> {
    private final Function<M, String> entityIds;

    private KafkaShardingNoEnvelopeExtractor(int kafkaPartitions, Function<M, String> entityIds) {
      super(kafkaPartitions);
      this.entityIds = Objects.requireNonNull(entityIds, "entityIdExtractor");
    }

    @Override
    public String entityId(M message) {
      return entityIds.apply(message);
    }

    @Override
    public M unwrapMessage(M message) {
      return message;
    }
  }
}
