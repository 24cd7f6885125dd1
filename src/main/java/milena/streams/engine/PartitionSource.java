package milena.streams.engine;

import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import java.util.function.Consumer;
import java.util.function.Predicate;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ConsumerSettings;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Emits the records of one partition. It completes when the partition is revoked or at its end
 * offset, and fails when the outer source fails. When it is cancelled, another source can read the
 * rest.
 */
final class PartitionSource<K, V, M> extends GraphStage<SourceShape<M>> {
  /**
   * The state that all partitions of one outer source share.
   *
   * @param resumes the outer source's supervision strategy
   * @param onCancelled called on any thread when a feed is free again
   */
  record Outer<K, V, M>(
      ConsumerSettings<K, V> settings,
      SourcePlugins<K, V> plugins,
      OffsetKeeper keeper,
      Emission<K, V, M> emission,
      Predicate<Throwable> resumes,
      Consumer<PartitionFeed> onCancelled) {}

  private final Outer<K, V, M> outer;
  private final PartitionFeed feed;
  private final Outlet<M> out = Outlet.create("records");
  private final SourceShape<M> shape = SourceShape.of(out);

  PartitionSource(Outer<K, V, M> outer, PartitionFeed feed) {
    this.outer = outer;
    this.feed = feed;
  }

  @Override
  public SourceShape<M> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic(outer.resumes().or(failure -> CommitterStage.resumes(inherited, failure)));
  }

  private final class Logic extends GraphStageLogic implements OutHandler {
    private final FeedReader<K, V> reader;
    private boolean isGivenBack;

    Logic(Predicate<Throwable> resumes) {
      super(shape);
      reader =
          new FeedReader<>(
              outer.settings(), outer.plugins(), resumes, createAsyncCallback(now -> onReady()));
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
      } else if (feed.isClosed() || feed.isAtEnd()) {
        completeStage();
      } else if (isAvailable(out)) {
        onPull();
      }
    }

    @Override
    public void onPull() {
      try {
        ConsumerRecord<K, V> record = reader.next();
        if (record != null) {
          push(out, outer.emission().of(record, feed, outer.keeper()));
        }
      } catch (RuntimeException e) {
        // Otherwise the member would keep a partition that nobody reads.
        feed.failed(e);
        failStage(e);
      }
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      isGivenBack = true;
      reader.returnUnread();
      feed.stop();
      outer.onCancelled().accept(feed);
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
