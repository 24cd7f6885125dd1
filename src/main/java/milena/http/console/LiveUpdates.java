package milena.http.console;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import milena.http.EventStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a query while its page is open, and pushes each result or error that differs from the
 * last.
 */
final class LiveUpdates {
  private static final Logger LOG = LoggerFactory.getLogger(LiveUpdates.class);

  /**
   * A page may wait for unreachable brokers, so the banner that reports them updates separately.
   */
  private static final long SUMMARY_MS = 1_000;

  private final long intervalMs;
  private final Supplier<Object> page;
  private final Supplier<Object> cluster;
  private final EventStream stream;
  private final Executor executor;
  private volatile boolean isStopped;

  /** The last response or its error; empty until the first has come. */
  private Map<String, Object> response = Map.of();

  private String sent;
  private Map<String, Object> summaryBefore;
  private long dueNanos;

  /**
   * @param cluster the summary for the top of the page
   * @param intervalMs the least time between two responses
   */
  LiveUpdates(
      Supplier<Object> page,
      Supplier<Object> cluster,
      EventStream stream,
      Executor executor,
      long intervalMs) {
    this.intervalMs = intervalMs;
    this.page = page;
    this.cluster = cluster;
    this.stream = stream;
    this.executor = executor;
  }

  void start() {
    repeat(this::response, 0, intervalMs);
    repeat(() -> publish(null), SUMMARY_MS, SUMMARY_MS);
  }

  void stop() {
    isStopped = true;
  }

  private void repeat(Runnable step, long delayMs, long everyMs) {
    Runnable again =
        () -> {
          if (!isStopped) {
            step.run();
            repeat(step, everyMs, everyMs);
          }
        };
    CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              try {
                executor.execute(again);
              } catch (RejectedExecutionException e) {
                repeat(step, everyMs, everyMs);
              }
            });
  }

  /** Waits five times as long as the last query took, unless the cluster's state has changed. */
  private void response() {
    long began = System.nanoTime();
    Map<String, Object> summary = read("cluster", cluster);
    if (began - dueNanos >= 0 || !summary.equals(summaryBefore)) {
      publish(read("page", page));
      // The first response is slow because it loads classes, and rates need a second one.
      dueNanos = summaryBefore == null ? began : began + 6 * (System.nanoTime() - began);
      summaryBefore = summary;
    }
  }

  /**
   * @param next null to keep the last response
   */
  private synchronized void publish(Map<String, Object> next) {
    response = next == null ? response : next;
    Map<String, Object> event = read("cluster", cluster);
    if (!event.containsKey("error")) {
      event.putAll(response);
    }
    String now = ConsoleApi.json(event);
    if (!now.equals(sent) && stream.send(now)) {
      sent = now;
    }
  }

  private static Map<String, Object> read(String name, Supplier<Object> part) {
    Map<String, Object> event = new LinkedHashMap<>();
    try {
      event.put(name, part.get());
    } catch (HttpFailure failure) {
      event.put("status", failure.status());
      event.put("error", failure.getMessage());
    } catch (RuntimeException e) {
      LOG.warn("The console failed to update a live page", e);
      event.put("status", 500);
      event.put("error", "The console has failed. The node's log says why.");
    }
    return event;
  }
}
