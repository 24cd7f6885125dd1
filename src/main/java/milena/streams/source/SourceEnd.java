package milena.streams.source;

import java.time.Duration;
import java.util.Optional;

/**
 * Lists the reasons why a source stops emitting. The reason decides how long records in progress
 * can still be committed. A later constant replaces an earlier one.
 */
public enum SourceEnd {
  /** The stream has cancelled the source without a failure. */
  CANCELLED,
  /** {@code Control.stop}. */
  STOPPED,
  /** {@code Control.drainAndShutdown} waits for the stream's end. */
  DRAINING,
  /** All partitions have reached their end offsets. */
  COMPLETED,
  /** {@code Control.shutdown}. */
  SHUT_DOWN,
  FAILED,
  /** Nothing is left to commit. */
  DRAINED;

  private static final Duration AFTER_STOP = Duration.ofSeconds(30);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

  /**
   * The kind of stage that is known to hold the source's offsets, with its minimum time to commit.
   */
  public enum Downstream {
    /** A committer is only known once an offset has reached it. */
    UNKNOWN(1),
    COMMITTER(5),
    /** A producer passes offsets on when their records are acknowledged. */
    PRODUCER(30);

    private final Duration least;

    Downstream(int seconds) {
      least = Duration.ofSeconds(seconds);
    }
  }

  /**
   * Whether the source takes part in no further rebalance, and closes as soon as all that it has
   * emitted is committed.
   */
  public boolean isLeaving() {
    return compareTo(COMPLETED) >= 0;
  }

  /** Whether the source closes when its committers have ended. */
  public boolean endsWithCommitters() {
    return compareTo(SHUT_DOWN) >= 0;
  }

  /** How long the source accepts commits at most; empty if there is no limit. */
  public Optional<Duration> commitTime(Duration stopTimeout, Downstream downstream) {
    Duration least = downstream.least;
    return switch (this) {
      case CANCELLED -> Optional.of(longer(stopTimeout, least));
      case STOPPED, COMPLETED -> Optional.of(longer(stopTimeout, AFTER_STOP));
      case DRAINING -> Optional.empty();
      case SHUT_DOWN ->
          Optional.of(downstream == Downstream.UNKNOWN ? least : longer(stopTimeout, least));
      case FAILED -> Optional.of(longer(AFTER_FAILURE, least));
      case DRAINED -> Optional.of(Duration.ZERO);
    };
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
