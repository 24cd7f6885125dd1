package milena.streams.source;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.common.OffsetAndEpoch;
import milena.streams.ConsumerFailed;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Holds the application's callbacks for offsets that it stores outside Kafka. */
public record ExternalOffsets(
    Function<Set<TopicPartition>, ? extends CompletionStage<? extends Map<TopicPartition, ?>>>
        onAssign,
    Consumer<Set<TopicPartition>> onRevoke) {

  /** The stored offsets; fails with {@link ConsumerFailed}. */
  public CompletionStage<Map<TopicPartition, OffsetAndEpoch>> load(Set<TopicPartition> partitions) {
    return CompletableFuture.completedFuture(partitions)
        .thenCompose(all -> onAssign.apply(all).thenApply(ExternalOffsets::typed))
        .exceptionally(
            failure -> {
              throw new ConsumerFailed(
                  "Can't load the stored offsets of " + partitions,
                  failure instanceof CompletionException ? failure.getCause() : failure);
            });
  }

  /** Alpakka Kafka's signature makes the values {@code Object}s for Java. */
  public static Map<TopicPartition, OffsetAndEpoch> typed(Map<TopicPartition, ?> stored) {
    Map<TopicPartition, OffsetAndEpoch> offsets = new HashMap<>();
    stored.forEach(
        (partition, value) ->
            offsets.put(
                partition,
                value instanceof OffsetAndMetadata next
                    ? new OffsetAndEpoch(next.offset(), next.leaderEpoch().orElse(-1))
                    : new OffsetAndEpoch(((Number) value).longValue(), -1)));
    return offsets;
  }
}
