package milena.streams.engine;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akka.stream.stage.AsyncCallback;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import milena.streams.ConsumerSettings;
import milena.streams.Subscription;
import org.apache.kafka.common.TopicPartition;

/**
 * Emits a source for each partition that the group assigns. If such a source is cancelled while the
 * partition is still assigned, a new one continues where it ended.
 */
public final class PartitionedSource<K, V, M>
    extends SourceStage<K, V, M, Pair<TopicPartition, Source<M, NotUsed>>> {

  public PartitionedSource(
      ConsumerSettings<K, V> settings, Subscription subscription, Emission<K, V, M> emission) {
    super("partitions", settings, subscription, emission);
  }

  @Override
  SessionLogic logic() {
    return new Logic();
  }

  private final class Logic extends SessionLogic {
    private final Queue<PartitionFeed> waiting = new ArrayDeque<>();
    private final AsyncCallback<PartitionFeed> cancelled = createAsyncCallback(this::onCancelled);

    @Override
    public void onPull() {
      PartitionFeed next = waiting.poll();
      if (next != null) {
        push(
            out,
            Pair.create(
                next.partition(),
                Source.fromGraph(
                    new PartitionSource<>(settings, next, keeper(), emission, cancelled::invoke))));
      }
    }

    @Override
    void onAdded(Collection<PartitionFeed> added) {
      waiting.addAll(added);
      if (isAvailable(out)) {
        onPull();
      }
    }

    private void onCancelled(PartitionFeed feed) {
      if (!feed.isClosed()) {
        onAdded(List.of(feed));
      }
    }

    @Override
    void onGone(Set<TopicPartition> gone) {
      waiting.removeIf(PartitionFeed::isClosed);
    }
  }
}
