package milena.broker.partition;

import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the listeners of appends the results. Listeners are foreign code on the replica's thread:
 * an exception from one is logged and affects nothing else.
 */
final class AppendAnswers {
  private static final Logger LOG = LoggerFactory.getLogger(AppendAnswers.class);

  private AppendAnswers() {}

  /** Refuses an append: returns the buffer to the sender and reports the error. */
  static void refuse(Append append, AppendResult result) {
    released(append);
    completed(append, result);
  }

  /** Returns the buffer to the sender. */
  static void released(Append append) {
    try {
      append.listener().released();
    } catch (RuntimeException e) {
      LOG.error("A listener failed when it got its buffer back.", e);
    }
  }

  /** Returns the buffer to the sender, and tells it where its records are. */
  static void written(Append append, long baseOffset) {
    try {
      append.listener().written(baseOffset);
    } catch (RuntimeException e) {
      LOG.error("A listener failed when it got its buffer back.", e);
    }
  }

  static void completed(Append append, AppendResult result) {
    try {
      append.listener().completed(result);
    } catch (RuntimeException e) {
      LOG.error("A listener failed on {}.", result, e);
    }
  }
}
