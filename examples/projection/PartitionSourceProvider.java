import akka.NotUsed;
import akka.japi.pf.PFBuilder;
import akka.projection.javadsl.SourceProvider;
import akka.stream.Graph;
import akka.stream.SourceShape;
import akka.stream.javadsl.Source;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import milena.streams.ConsumerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Feeds a projection with one partition, from its stored offset. */
final class PartitionSourceProvider<K, V> extends SourceProvider<String, ConsumerRecord<K, V>> {
  private final ConsumerSettings<K, V> settings;
  private final TopicPartition partition;

  /** The settings need no group id, since the projection stores the offsets. */
  PartitionSourceProvider(ConsumerSettings<K, V> settings, TopicPartition partition) {
    this.settings = settings.withProperty("allow.auto.create.topics", "false");
    this.partition = partition;
  }

  @Override
  public CompletionStage<Source<ConsumerRecord<K, V>, NotUsed>> source(
      Supplier<CompletionStage<Optional<String>>> stored) {
    return stored.get().thenApply(next -> next.map(this::fromStored).orElseGet(this::fromStart));
  }

  private Source<ConsumerRecord<K, V>, NotUsed> fromStart() {
    return Consumer.plainSource(
            settings.withProperty("auto.offset.reset", "earliest"),
            Subscriptions.assignment(partition))
        .mapMaterializedValue(control -> NotUsed.notUsed());
  }

  private Source<ConsumerRecord<K, V>, NotUsed> fromStored(String stored) {
    String[] numbers = stored.split(":");
    Optional<Integer> leaderEpoch = Optional.of(Integer.valueOf(numbers[1]));
    return from(new OffsetAndMetadata(Long.parseLong(numbers[0]), leaderEpoch, ""));
  }

  /** After a truncation, continues where the logs diverge. */
  private Source<ConsumerRecord<K, V>, NotUsed> from(OffsetAndMetadata next) {
    return Consumer.plainSource(settings.withProperty("auto.offset.reset", "none"), partition, next)
        .mapMaterializedValue(control -> NotUsed.notUsed())
        .recoverWith(
            new PFBuilder<Throwable, Graph<SourceShape<ConsumerRecord<K, V>>, NotUsed>>()
                .match(LogTruncationException.class, e -> from(e.divergentOffsets().get(partition)))
                .build());
  }

  /** The offset of the next record, and the leader epoch of this one. */
  @Override
  public String extractOffset(ConsumerRecord<K, V> record) {
    return (record.offset() + 1) + ":" + record.leaderEpoch().orElse(-1);
  }

  @Override
  public long extractCreationTime(ConsumerRecord<K, V> record) {
    return record.timestamp();
  }
}
