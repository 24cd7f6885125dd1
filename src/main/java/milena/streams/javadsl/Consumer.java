package milena.streams.javadsl;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.SourceWithContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import milena.streams.AutoSubscription;
import milena.streams.ConsumerMessage;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerSettings;
import milena.streams.Subscription;
import milena.streams.Subscriptions;
import milena.streams.engine.ElementMapper;
import milena.streams.engine.PartitionedSource;
import milena.streams.engine.RecordSource;
import milena.streams.source.ExternalOffsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;

/**
 * Creates sources of records. Each partition's records arrive in order. Only one chunk of each
 * partition is read ahead of the stream's demand. When a partition's leader changes, the source
 * continues with the new one.
 */
public final class Consumer {
  private Consumer() {}

  /** Emits plain records, for streams that need no commits or store offsets elsewhere. */
  public static <K, V> Source<ConsumerRecord<K, V>, Control> plainSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return Source.fromGraph(new RecordSource<>(settings, subscription, ElementMapper.plain()))
        .mapMaterializedValue(SourceControl::new);
  }

  /**
   * Emits the records of one partition from an offset that the application has stored. With the
   * leader epoch of the last processed record, the source detects a truncation below that offset.
   */
  public static <K, V> Source<ConsumerRecord<K, V>, Control> plainSource(
      ConsumerSettings<K, V> settings, TopicPartition partition, OffsetAndMetadata next) {
    ExternalOffsets stored =
        new ExternalOffsets(
            assigned -> CompletableFuture.completedFuture(Map.of(partition, next)), revoked -> {});
    return Source.fromGraph(
            new RecordSource<>(
                settings, Subscriptions.assignment(partition), stored, ElementMapper.plain()))
        .mapMaterializedValue(SourceControl::new);
  }

  /** Emits records with offsets to commit after processing: at-least-once delivery. */
  public static <K, V> Source<CommittableMessage<K, V>, Control> committableSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return commitWithMetadataSource(settings, subscription, record -> "");
  }

  /**
   * Like {@link #committableSource}, with metadata from each record that is committed with its
   * offset.
   */
  public static <K, V> Source<CommittableMessage<K, V>, Control> commitWithMetadataSource(
      ConsumerSettings<K, V> settings,
      Subscription subscription,
      Function<ConsumerRecord<K, V>, String> metadata) {
    return Source.fromGraph(
            new RecordSource<>(settings, subscription, ElementMapper.committable(metadata)))
        .mapMaterializedValue(SourceControl::new);
  }

  /** Emits each record after committing its offset: at-most-once delivery, and slow. */
  public static <K, V> Source<ConsumerRecord<K, V>, Control> atMostOnceSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return committableSource(settings, subscription)
        .mapAsync(
            1,
            message ->
                message
                    .committableOffset()
                    .commitInternal()
                    .thenApply(done -> unlessRevoked(message)))
        .mapConcat(records -> records);
  }

  /** The commit of a revoked partition does nothing, and the next owner emits the record. */
  private static <K, V> List<ConsumerRecord<K, V>> unlessRevoked(CommittableMessage<K, V> message) {
    return ConsumerMessage.isCurrent(message.committableOffset())
        ? List.of(message.record())
        : List.of();
  }

  /** Emits records with their offsets as the stream's context. */
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, CommittableOffset, Control> sourceWithOffsetContext(
          ConsumerSettings<K, V> settings, Subscription subscription) {
    return sourceWithOffsetContext(settings, subscription, record -> "");
  }

  /** The same, with metadata from each record that is committed with its offset. */
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, CommittableOffset, Control> sourceWithOffsetContext(
          ConsumerSettings<K, V> settings,
          Subscription subscription,
          Function<ConsumerRecord<K, V>, String> metadata) {
    return commitWithMetadataSource(settings, subscription, metadata)
        .asSourceWithContext(CommittableMessage::committableOffset)
        .map(CommittableMessage::record);
  }

  /** Like {@link #committablePartitionedSource}, with plain records. */
  public static <K, V>
      Source<Pair<TopicPartition, Source<ConsumerRecord<K, V>, NotUsed>>, Control>
          plainPartitionedSource(ConsumerSettings<K, V> settings, AutoSubscription subscription) {
    return partitioned(settings, subscription, null, ElementMapper.plain());
  }

  /**
   * Emits a source for each partition that the group assigns, with offsets to commit. Such a source
   * completes when the partition is assigned to another member, and fails when the outer source
   * fails. If it is cancelled, a new source continues with the rest of the partition; after a
   * failure or an incomplete commit, from the committed offset.
   */
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          committablePartitionedSource(
              ConsumerSettings<K, V> settings, AutoSubscription subscription) {
    return commitWithMetadataPartitionedSource(settings, subscription, record -> "");
  }

  /**
   * Like {@link #committablePartitionedSource}, with metadata that is committed with the offsets.
   */
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          commitWithMetadataPartitionedSource(
              ConsumerSettings<K, V> settings,
              AutoSubscription subscription,
              Function<ConsumerRecord<K, V>, String> metadata) {
    return partitioned(settings, subscription, null, ElementMapper.committable(metadata));
  }

  /**
   * Like {@link #plainPartitionedSource}, for offsets that the application stores itself. Before
   * the source reads new partitions, {@code getOffsetsOnAssign} returns the offset of the next
   * record of each, as a {@code Long}, or as an {@code OffsetAndMetadata} with the leader epoch of
   * the last record, which reveals a truncation. A partition without one starts at its committed
   * offset.
   */
  public static <K, V>
      Source<Pair<TopicPartition, Source<ConsumerRecord<K, V>, NotUsed>>, Control>
          plainPartitionedManualOffsetSource(
              ConsumerSettings<K, V> settings,
              AutoSubscription subscription,
              Function<
                      Set<TopicPartition>,
                      ? extends CompletionStage<? extends Map<TopicPartition, ?>>>
                  getOffsetsOnAssign) {
    return plainPartitionedManualOffsetSource(
        settings, subscription, getOffsetsOnAssign, revoked -> {});
  }

  /** The same, and calls {@code onRevoke} with the partitions that the source has given up. */
  public static <K, V>
      Source<Pair<TopicPartition, Source<ConsumerRecord<K, V>, NotUsed>>, Control>
          plainPartitionedManualOffsetSource(
              ConsumerSettings<K, V> settings,
              AutoSubscription subscription,
              Function<
                      Set<TopicPartition>,
                      ? extends CompletionStage<? extends Map<TopicPartition, ?>>>
                  getOffsetsOnAssign,
              java.util.function.Consumer<Set<TopicPartition>> onRevoke) {
    return partitioned(
        settings,
        subscription,
        new ExternalOffsets(getOffsetsOnAssign, onRevoke),
        ElementMapper.plain());
  }

  /** Like {@link #plainPartitionedManualOffsetSource}, with offsets that can also be committed. */
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          committablePartitionedManualOffsetSource(
              ConsumerSettings<K, V> settings,
              AutoSubscription subscription,
              Function<
                      Set<TopicPartition>,
                      ? extends CompletionStage<? extends Map<TopicPartition, ?>>>
                  getOffsetsOnAssign) {
    return committablePartitionedManualOffsetSource(
        settings, subscription, getOffsetsOnAssign, revoked -> {});
  }

  /** The same, and calls {@code onRevoke} with the partitions that the source has given up. */
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          committablePartitionedManualOffsetSource(
              ConsumerSettings<K, V> settings,
              AutoSubscription subscription,
              Function<
                      Set<TopicPartition>,
                      ? extends CompletionStage<? extends Map<TopicPartition, ?>>>
                  getOffsetsOnAssign,
              java.util.function.Consumer<Set<TopicPartition>> onRevoke) {
    return partitioned(
        settings,
        subscription,
        new ExternalOffsets(getOffsetsOnAssign, onRevoke),
        ElementMapper.committable(record -> ""));
  }

  private static <K, V, M> Source<Pair<TopicPartition, Source<M, NotUsed>>, Control> partitioned(
      ConsumerSettings<K, V> settings,
      AutoSubscription subscription,
      ExternalOffsets external,
      ElementMapper<K, V, M> mapper) {
    return Source.fromGraph(new PartitionedSource<>(settings, subscription, external, mapper))
        .mapMaterializedValue(SourceControl::new);
  }

  /** Controls a running source. Thread-safe. */
  public interface Control {
    /**
     * Completes the source. Records in progress can still be committed until {@link #shutdown}, for
     * {@code stopTimeout} but at least 30 seconds.
     */
    CompletionStage<Done> stop();

    /** Stops the source, waits for its committers' last commits, and leaves the group. */
    CompletionStage<Done> shutdown();

    /**
     * Stops the source, waits for the stream to end, and shuts down. So no record is lost or
     * repeated.
     *
     * @param streamCompletion completes when the stream has ended
     * @return the stream's result
     */
    <T> CompletionStage<T> drainAndShutdown(CompletionStage<T> streamCompletion, Executor executor);

    /** Completes when the source is shut down. */
    CompletionStage<Done> isShutdown();

    /** The source's metrics, under the names of Kafka's consumer, such as {@code records-lag}. */
    default CompletionStage<Map<MetricName, Metric>> getMetrics() {
      return CompletableFuture.completedFuture(Map.of());
    }
  }

  /** A control that includes the stream's completion. */
  public static final class DrainingControl<T> implements Control {
    private final Control control;
    private final CompletionStage<T> streamCompletion;

    private DrainingControl(Control control, CompletionStage<T> streamCompletion) {
      this.control = control;
      this.streamCompletion = streamCompletion;
    }

    @Override
    public CompletionStage<Done> stop() {
      return control.stop();
    }

    @Override
    public CompletionStage<Done> shutdown() {
      return control.shutdown();
    }

    @Override
    public <S> CompletionStage<S> drainAndShutdown(
        CompletionStage<S> completion, Executor executor) {
      return control.drainAndShutdown(completion, executor);
    }

    /** Stops the source, waits for the stream to end, and shuts down. */
    public CompletionStage<T> drainAndShutdown(Executor executor) {
      return control.drainAndShutdown(streamCompletion, executor);
    }

    @Override
    public CompletionStage<Done> isShutdown() {
      return control.isShutdown();
    }

    @Override
    public CompletionStage<Map<MetricName, Metric>> getMetrics() {
      return control.getMetrics();
    }

    /** The stream's result. */
    public CompletionStage<T> streamCompletion() {
      return streamCompletion;
    }
  }

  /** Combines both materialized values in {@code toMat}. */
  public static <T> DrainingControl<T> createDrainingControl(
      Control control, CompletionStage<T> streamCompletion) {
    return new DrainingControl<>(control, streamCompletion);
  }

  /** Combines both values in {@code mapMaterializedValue}. */
  public static <T> DrainingControl<T> createDrainingControl(
      Pair<Control, CompletionStage<T>> pair) {
    return new DrainingControl<>(pair.first(), pair.second());
  }

  /** A control without a source. */
  public static Control createNoopControl() {
    CompletableFuture<Done> done = CompletableFuture.completedFuture(Done.getInstance());
    return new Control() {
      @Override
      public CompletionStage<Done> stop() {
        return done;
      }

      @Override
      public CompletionStage<Done> shutdown() {
        return done;
      }

      @Override
      public <T> CompletionStage<T> drainAndShutdown(
          CompletionStage<T> streamCompletion, Executor executor) {
        return streamCompletion;
      }

      @Override
      public CompletionStage<Done> isShutdown() {
        return done;
      }
    };
  }
}
