package milena.streams.engine;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import milena.streams.core.FeedState;

/**
 * Holds a partition back after its own source was cancelled, until the records in progress are
 * committed or a second has passed. Otherwise the next source could commit past a record whose
 * failure has not reached the outer stream yet. It is owned by the session's actor.
 */
final class FeedHandover {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);
  private static final int CHECKS_MAX = 50;

  private final PartitionFeed feed;
  private final ConsumerSession.Listener stage;
  private final Rebalances rebalances;
  private final BooleanSupplier isProducing;
  private final SerialExecutor owner;
  private int checks;

  /**
   * @param isProducing whether a producer awaits its last acknowledgements, and may hold a failure
   */
  FeedHandover(
      PartitionFeed feed,
      ConsumerSession.Listener stage,
      Rebalances rebalances,
      BooleanSupplier isProducing,
      SerialExecutor owner) {
    this.feed = feed;
    this.stage = stage;
    this.rebalances = rebalances;
    this.isProducing = isProducing;
    this.owner = owner;
  }

  void check() {
    if (feed.isClosed()) {
      return;
    }
    boolean isCommitted = feed.query(FeedState::isAllCommitted);
    if (!isCommitted && (isProducing.getAsBoolean() || ++checks < CHECKS_MAX)) {
      owner.later(CHECK_INTERVAL, this::check);
    } else if (!isCommitted && feed.query(FeedState::hasStreamFailed)) {
      rebalances.restart(feed);
    } else if (feed.isAtEnd()) {
      feed.close();
    } else {
      stage.added(List.of(feed));
    }
  }
}
