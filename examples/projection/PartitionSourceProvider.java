import akka.NotUsed;
import akka.projection.javadsl.SourceProvider;
import akka.stream.javadsl.Source;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import milena.streams.ConsumerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Feeds a projection with one partition, from the record after its stored offset. */
final class PartitionSourceProvider<K, V> extends SourceProvider<Long, ConsumerRecord<K, V>> {
  private final ConsumerSettings<K, V> settings;
  private final TopicPartition partition;

  /** The settings need no group id, since the projection stores the offsets. */
  PartitionSourceProvider(ConsumerSettings<K, V> settings, TopicPartition partition) {
    this.settings = settings;
    this.partition = partition;
  }

  @Override
  public CompletionStage<Source<ConsumerRecord<K, V>, NotUsed>> source(
      Supplier<CompletionStage<Optional<Long>>> stored) {
    return stored
        .get()
        .thenApply(last -> after(last).mapMaterializedValue(any -> NotUsed.notUsed()));
  }

  private Source<ConsumerRecord<K, V>, Consumer.Control> after(Optional<Long> last) {
    return last.isEmpty()
        ? Consumer.plainSource(
            settings.withProperty("auto.offset.reset", "earliest"),
            Subscriptions.assignment(partition))
        : Consumer.plainSource(
            settings.withProperty("auto.offset.reset", "none"),
            Subscriptions.assignmentWithOffset(partition, last.get() + 1));
  }

  @Override
  public Long extractOffset(ConsumerRecord<K, V> record) {
    return record.offset();
  }

  @Override
  public long extractCreationTime(ConsumerRecord<K, V> record) {
    return record.timestamp();
  }
}
