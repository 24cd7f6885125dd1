package milena.streams.source;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.streams.ConsumerFailed;
import org.apache.kafka.common.TopicPartition;

/** Holds the application's callbacks for offsets that it stores outside Kafka. */
public record ExternalOffsets(
    Function<Set<TopicPartition>, ? extends CompletionStage<? extends Map<TopicPartition, ?>>>
        onAssign,
    Consumer<Set<TopicPartition>> onRevoke) {

  /** The stored offsets; fails with {@link ConsumerFailed}. */
  CompletionStage<Map<TopicPartition, Long>> load(Set<TopicPartition> partitions) {
    return CompletableFuture.completedFuture(partitions)
        .thenCompose(all -> onAssign.apply(all).thenApply(ExternalOffsets::numbers))
        .exceptionally(
            failure -> {
              throw new ConsumerFailed(
                  "Can't load the stored offsets of " + partitions,
                  failure instanceof CompletionException ? failure.getCause() : failure);
            });
  }

  /** Alpakka Kafka's signature makes the values {@code Object}s for Java. */
  private static Map<TopicPartition, Long> numbers(Map<TopicPartition, ?> stored) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    stored.forEach((partition, offset) -> offsets.put(partition, ((Number) offset).longValue()));
    return offsets;
  }
}
