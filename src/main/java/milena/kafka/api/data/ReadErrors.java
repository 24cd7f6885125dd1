package milena.kafka.api.data;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LogClosedException;
import milena.log.segment.MissingKeyException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a partition can't be read, once a minute each, and chooses the client's error code. */
public final class ReadErrors {
  private static final Logger LOG = LoggerFactory.getLogger(ReadErrors.class);
  private static final long REPEAT_NANOS = 60_000_000_000L;

  private final Map<TopicIdPartition, Long> loggedNanos = new ConcurrentHashMap<>();

  /** The error code of a failed read, unless the offset was outside of the log. */
  public Errors of(PartitionHandle handle, PartitionView view, IOException cause) {
    // The log was truncated under an outdated view, which says nothing about damage.
    boolean changed = handle.view().leaderEpoch() != view.leaderEpoch();
    if (changed || cause instanceof LogClosedException) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    if (cause instanceof MissingKeyException) {
      return Errors.KAFKA_STORAGE_ERROR; // the keys' source reports it
    }
    if (cause instanceof DamagedLogException) {
      report(view, "{} is damaged; fetches of the damaged records fail: {}", cause);
      handle.suspectDamage();
      return Errors.CORRUPT_MESSAGE;
    }
    report(view, "{} can't be read: {}", cause);
    return Errors.KAFKA_STORAGE_ERROR;
  }

  private void report(PartitionView view, String format, IOException cause) {
    long now = System.nanoTime();
    loggedNanos.compute(
        view.id(),
        (id, last) -> {
          if (last != null && now - last < REPEAT_NANOS) {
            return last;
          }
          boolean isOurs = cause instanceof DamagedLogException;
          LOG.error(format, view.name(), isOurs ? cause.getMessage() : cause.toString());
          return now;
        });
  }
}
