package milena.streams.engine;

import java.util.Collection;
import java.util.Set;
import milena.streams.ConsumerSettings;
import milena.streams.Subscription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Emits the records of all partitions, one chunk at a time from each in turn. */
public final class RecordSource<K, V, M> extends SourceStage<K, V, M, M> {

  public RecordSource(
      ConsumerSettings<K, V> settings, Subscription subscription, Emission<K, V, M> emission) {
    super("records", settings, subscription, emission);
  }

  @Override
  SessionLogic logic() {
    return new Logic();
  }

  private final class Logic extends SessionLogic {
    private final FeedReader<K, V> reader =
        new FeedReader<>(settings, createAsyncCallback(now -> onReady()));

    private void onReady() {
      reader.heard();
      if (isAvailable(out)) {
        onPull();
      }
    }

    @Override
    public void onPull() {
      ConsumerRecord<K, V> record = reader.next();
      if (record != null) {
        push(out, emission.of(record, reader.feed(), keeper()));
      }
    }

    @Override
    void onAdded(Collection<PartitionFeed> added) {
      added.forEach(reader::start);
    }

    @Override
    void onGone(Set<TopicPartition> gone) {
      reader.drop(gone);
    }

    @Override
    public void postStop() {
      reader.close();
      super.postStop();
    }
  }
}
