package milena.streams.engine;

import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import java.util.function.Consumer;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ConsumerSettings;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * A source of one partition. It completes when the partition is revoked, and fails when the outer
 * source fails. When it is cancelled, another source can read the rest.
 */
final class PartitionSource<K, V, M> extends GraphStage<SourceShape<M>> {
  private final ConsumerSettings<K, V> settings;
  private final PartitionFeed feed;
  private final OffsetKeeper keeper;
  private final Emission<K, V, M> emission;
  private final Consumer<PartitionFeed> onCancelled;
  private final Outlet<M> out = Outlet.create("records");
  private final SourceShape<M> shape = SourceShape.of(out);

  /**
   * @param onCancelled called on any thread when the feed is free again
   */
  PartitionSource(
      ConsumerSettings<K, V> settings,
      PartitionFeed feed,
      OffsetKeeper keeper,
      Emission<K, V, M> emission,
      Consumer<PartitionFeed> onCancelled) {
    this.settings = settings;
    this.feed = feed;
    this.keeper = keeper;
    this.emission = emission;
    this.onCancelled = onCancelled;
  }

  @Override
  public SourceShape<M> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic implements OutHandler {
    private final FeedReader<K, V> reader =
        new FeedReader<>(settings, createAsyncCallback(now -> onReady()));
    private boolean isGivenBack;

    Logic() {
      super(shape);
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      reader.start(feed);
    }

    private void onReady() {
      reader.heard();
      if (feed.failure() != null) {
        failStage(feed.failure());
      } else if (feed.isClosed()) {
        completeStage();
      } else if (isAvailable(out)) {
        onPull();
      }
    }

    @Override
    public void onPull() {
      ConsumerRecord<K, V> record = reader.next();
      if (record != null) {
        push(out, emission.of(record, feed, keeper));
      }
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      isGivenBack = true;
      feed.returnUnread(reader.rest());
      onCancelled.accept(feed);
      cancelStage(cause);
    }

    @Override
    public void postStop() {
      reader.close();
      if (!isGivenBack) {
        feed.close();
      }
    }
  }
}
