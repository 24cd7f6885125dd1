package milena.streams.source;

import java.time.Duration;
import java.util.Optional;

/**
 * Why a source emits no more records. That decides how long records in progress can still be
 * committed. A later constant replaces an earlier one.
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
  private static final Duration WITH_COMMITTER = Duration.ofSeconds(5);

  /** A committer is only known once an offset has reached it. */
  private static final Duration WITHOUT_COMMITTER = Duration.ofSeconds(1);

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
  public Optional<Duration> commitTime(Duration stopTimeout, boolean hasCommitter) {
    Duration least = hasCommitter ? WITH_COMMITTER : WITHOUT_COMMITTER;
    return switch (this) {
      case CANCELLED -> Optional.of(longer(stopTimeout, least));
      case STOPPED, COMPLETED -> Optional.of(longer(stopTimeout, AFTER_STOP));
      case DRAINING -> Optional.empty();
      case SHUT_DOWN -> Optional.of(hasCommitter ? longer(stopTimeout, least) : least);
      // Even without a committer, since the first offsets may still wait for a producer's acks.
      case FAILED -> Optional.of(WITH_COMMITTER);
      case DRAINED -> Optional.of(Duration.ZERO);
    };
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
