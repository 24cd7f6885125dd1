package milena.cli.client.groups;

import java.io.PrintWriter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** Says which dead-letter record a redrive is waiting for, once for each source partition. */
final class WaitNotices {
  private static final Executor LATE =
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Runnable::run);

  private final PrintWriter err;
  private final int timeoutSeconds;
  private final Set<TopicPartition> reported = ConcurrentHashMap.newKeySet();

  WaitNotices(PrintWriter err, int timeoutSeconds) {
    this.err = err;
    this.timeoutSeconds = timeoutSeconds;
  }

  /** Runs a step that may block. */
  <T> T during(DeadLetter dead, Supplier<T> step) {
    TopicPartition source = dead.source(); // the timer must not keep the record's bytes
    int partition = dead.letter().partition();
    long offset = dead.letter().offset();
    CompletableFuture<Void> notice =
        CompletableFuture.runAsync(() -> print(source, partition, offset), LATE);
    try {
      return step.get();
    } finally {
      notice.cancel(false);
    }
  }

  private void print(TopicPartition source, int partition, long offset) {
    if (reported.add(source)) {
      err.println(
          "The dead-letter record at offset %d of partition %d waits for %s, for up to %d s."
              .formatted(offset, partition, source, timeoutSeconds));
      err.flush();
    }
  }
}
