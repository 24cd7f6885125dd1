package milena.streams.engine;

import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException.NonFailureCancellation;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import java.util.function.Consumer;
import java.util.function.Predicate;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ConsumerSettings;
import milena.streams.core.FeedState;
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
   * @param onCancelled called on any thread when a feed is free again
   */
  record Outer<K, V, M>(
      ConsumerSettings<K, V> settings,
      SourcePlugins<K, V> plugins,
      OffsetKeeper keeper,
      Emission<K, V, M> emission,
      boolean keepsOffsets,
      Predicate<Throwable> resumes,
      Consumer<ConsumerSession.HandOver> onCancelled) {}

  private final Outer<K, V, M> outer;
  private final PartitionFeed feed;
  private final Outlet<M> out = Outlet.create("records");
  private final SourceShape<M> shape = SourceShape.of(out);

  /** Another materialization would continue behind records that may have failed. */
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

    /** Null before the start, and if the source is spent. */
    private FeedReader<K, V> reader;

    /** Stays true if the stage itself fails, or the stream is terminated abruptly. */
    private boolean hasFailed = true;

    private long sinkFailures;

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
      sinkFailures = RunningSinks.of(materializer().system()).failures();
      reader =
          new FeedReader<>(
              outer.settings(),
              outer.plugins(),
              true,
              resumes,
              materializer(),
              createAsyncCallback(now -> onReady()));
      reader.start(feed);
    }

    private void onReady() {

      reader.heard();
      // In this order, because another thread may close the feed with a failure at any time.
      boolean isOver = feed.isClosed() || feed.isAtEnd();
      if (feed.failure() != null) {
        failStage(feed.failure());
      } else if (isOver) {
        feed.close();
        completeStage();
      } else if (isAvailable(out)) {
        onPull();
      } else {
        reader.evictIfDue(feed);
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
      if (reader != null) {
        isSpent = outer.keepsOffsets() && !feed.query(FeedState::isAllCommitted);
        reader.returnUnread();
        reader.close();
        feed.stop();
        outer.onCancelled().accept(new ConsumerSession.HandOver(feed, hasFailed, sinkFailures));
      }
    }
  }
}
