package milena.streams.javadsl;

import akka.actor.ClassicActorSystemProvider;
import akka.util.Timeout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import milena.streams.ConsumerSettings;
import milena.streams.engine.MetadataQueries;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** Looks up topics, partitions and offsets without joining a group. It is thread-safe. */
public final class MetadataClient implements AutoCloseable {
  private final CompletionStage<MetadataQueries> queries;
  private final Duration limit;
  private final Executor executor;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** The unfinished lookups, plus one until the client is closed. */
  private final AtomicInteger references = new AtomicInteger(1);

  private MetadataClient(ConsumerSettings<?, ?> settings, Duration timeout, Executor executor) {
    Duration configured = settings.getMetadataRequestTimeout();
    this.queries = settings.enriched().thenApply(MetadataQueries::new);
    this.limit = timeout.compareTo(configured) < 0 ? timeout : configured;
    this.executor = executor;
  }

  /**
   * Creates a client, which must be closed.
   *
   * @param timeout a lookup is retried for this time or the settings' {@code
   *     metadata-request-timeout}, whichever is shorter; then it fails with Kafka's {@code
   *     TimeoutException}
   * @param system unused; it is part of Alpakka Kafka's signature
   * @param executor completes the results
   */
  public static <K, V> MetadataClient create(
      ConsumerSettings<K, V> settings,
      Timeout timeout,
      ClassicActorSystemProvider system,
      Executor executor) {
    return create(settings, Duration.ofNanos(timeout.duration().toNanos()), system, executor);
  }

  /** The same with a {@link Duration}. */
  public static <K, V> MetadataClient create(
      ConsumerSettings<K, V> settings,
      Duration timeout,
      ClassicActorSystemProvider system,
      Executor executor) {
    return new MetadataClient(settings, timeout, executor);
  }

  /** The log start offsets. */
  public CompletionStage<Map<TopicPartition, Long>> getBeginningOffsets(
      Set<TopicPartition> partitions) {
    return ask(all -> all.beginningOffsets(partitions, limit));
  }

  /** One partition's log start offset. */
  public CompletionStage<Long> getBeginningOffsetForPartition(TopicPartition partition) {
    return getBeginningOffsets(Set.of(partition)).thenApply(offsets -> offsets.get(partition));
  }

  /** The high watermarks; with {@code read_committed}, the last stable offsets. */
  public CompletionStage<Map<TopicPartition, Long>> getEndOffsets(Set<TopicPartition> partitions) {
    return ask(all -> all.endOffsets(partitions, limit));
  }

  /** As {@link #getEndOffsets}, for one partition. */
  public CompletionStage<Long> getEndOffsetForPartition(TopicPartition partition) {
    return getEndOffsets(Set.of(partition)).thenApply(offsets -> offsets.get(partition));
  }

  /** The partitions of all topics, by topic name. */
  public CompletionStage<Map<String, List<PartitionInfo>>> listTopics() {
    return ask(all -> all.listTopics(limit));
  }

  /** The topic's partitions; none if it doesn't exist. */
  public CompletionStage<List<PartitionInfo>> getPartitionsFor(String topic) {
    return ask(all -> all.partitionsFor(Set.of(topic), limit));
  }

  /** The committed offsets of the settings' group, for the partitions that have one. */
  public CompletionStage<Map<TopicPartition, OffsetAndMetadata>> getCommittedOffsets(
      Set<TopicPartition> partitions) {
    return ask(all -> all.committed(partitions, limit));
  }

  /** The committed offset of the settings' group, or null. */
  public CompletionStage<OffsetAndMetadata> getCommittedOffset(TopicPartition partition) {
    return getCommittedOffsets(Set.of(partition)).thenApply(offsets -> offsets.get(partition));
  }

  /** The application's continuations must not run on a network thread. */
  private <T> CompletionStage<T> ask(Function<MetadataQueries, CompletionStage<T>> lookup) {
    references.incrementAndGet();
    CompletionStage<T> result =
        isClosed.get()
            ? CompletableFuture.failedFuture(
                new IllegalStateException("The MetadataClient is closed"))
            : queries.thenCompose(lookup);
    return result
        .whenComplete((found, failure) -> release())
        .whenCompleteAsync((found, failure) -> {}, executor);
  }

  private void release() {
    if (references.decrementAndGet() == 0) {
      queries.thenAccept(MetadataQueries::close);
    }
  }

  /** Rejects further lookups. Earlier ones still finish, and then the connections are closed. */
  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      release();
    }
  }
}
