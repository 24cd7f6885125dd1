package milena.streams.engine;

import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException.NonFailureCancellation;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ConsumerSettings;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Emits the records of one partition. It completes when the partition is revoked or at its end
 * offset, and fails when the outer source fails. When it is cancelled, another source continues.
 */
final class PartitionSource<K, V, M> extends GraphStage<SourceShape<M>> {
  /**
   * The state that all partitions of one outer source share.
   *
   * @param keepsOffsets whether the application commits or stores offsets
   * @param resumes the outer source's supervision strategy
   * @param onCancelled called on any thread when a feed is free again, with whether its stream has
   *     failed
   */
  record Outer<K, V, M>(
      ConsumerSettings<K, V> settings,
      SourcePlugins<K, V> plugins,
      OffsetKeeper keeper,
      Emission<K, V, M> emission,
      boolean keepsOffsets,
      Predicate<Throwable> resumes,
      BiConsumer<PartitionFeed, Boolean> onCancelled) {}

  private final Outer<K, V, M> outer;
  private final PartitionFeed feed;
  private final Outlet<M> out = Outlet.create("records");
  private final SourceShape<M> shape = SourceShape.of(out);

  /** After a failure, another materialization would continue behind the failed record. */
  private volatile boolean isSpent;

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
    private final Predicate<Throwable> resumes;
    private FeedReader<K, V> reader;

    /** Stays true if the stream is terminated abruptly. */
    private boolean hasFailed = true;

    Logic(Predicate<Throwable> resumes) {
      super(shape);
      this.resumes = resumes;
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      if (isSpent) {
        completeStage();
        return;
      }
      reader =
          new FeedReader<>(
              outer.settings(),
              outer.plugins(),
              resumes,
              materializer(),
              createAsyncCallback(now -> onReady()));
      reader.start(feed);
    }

    private void onReady() {
      reader.heard();
      if (feed.failure() != null) {
        failStage(feed.failure());
      } else if (feed.isClosed() || feed.isAtEnd()) {
        feed.close();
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
          push(out, outer.emission().of(record, reader, outer.keeper()));
        }
      } catch (RuntimeException e) {
        // Otherwise the member would keep a partition that nobody reads.
        feed.failed(e);
        feed.close();
        failStage(e);
      }
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      hasFailed = !(cause instanceof NonFailureCancellation);
      cancelStage(cause);
    }

    @Override
    public void postStop() {
      if (reader == null) {
        return;
      }
      isSpent = hasFailed && outer.keepsOffsets();
      reader.returnUnread();
      reader.close();
      feed.stop();
      outer.onCancelled().accept(feed, hasFailed);
    }
  }
}
