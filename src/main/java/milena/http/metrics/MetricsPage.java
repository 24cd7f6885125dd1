package milena.http.metrics;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.http.HttpHandler;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.metrics.Metrics;

/**
 * Serves Prometheus scrapes. Per-partition series are included only on request: {@code
 * partitions=true} selects all, and {@code topic=a,b} the partitions of some topics.
 */
public final class MetricsPage implements HttpHandler {
  /** Limits concurrent scrapes. The oldest is dropped, so slow clients can't block others. */
  private static final int PAGES_MAX = 4;

  /** Clients that wait for their page to be collected. Further ones are rejected. */
  private static final int WAITING_MAX = 16;

  private final Metrics metrics;
  private final Metrics.Source process = new ProcessGauges();

  /** The oldest first. Only {@link #thread} uses it. */
  private final Deque<PageWriter> sending = new ArrayDeque<>();

  /** Collects one scrape at a time, and exits when idle. */
  private final Executor thread =
      Threads.pool(1, WAITING_MAX, ThreadFactories.numbered("milena-metrics"));

  public MetricsPage(Metrics metrics) {
    this.metrics = metrics;
  }

  @Override
  public CompletionStage<HttpReply> respond(HttpRequest request) {
    if (!request.method().equals("GET")) {
      return reject(405, "Metrics can only be read.");
    }
    Predicate<String> partitionsOf = partitionsOf(request);
    try {
      return CompletableFuture.supplyAsync(() -> page(partitionsOf), thread);
    } catch (RejectedExecutionException e) {
      return reject(
          503, WAITING_MAX + " other requests are waiting for the metrics. Retry shortly.");
    }
  }

  private static CompletionStage<HttpReply> reject(int status, String reason) {
    return CompletableFuture.completedFuture(HttpReply.text(status, reason));
  }

  private static Predicate<String> partitionsOf(HttpRequest request) {
    Set<String> topics = new HashSet<>();
    for (String names : request.query().getOrDefault("topic", List.of())) {
      topics.addAll(Arrays.asList(names.split(",")));
    }
    boolean all = request.parameter("partitions").filter("true"::equals).isPresent();
    return all ? topic -> true : topics::contains;
  }

  private HttpReply page(Predicate<String> partitionsOf) {
    sending.removeIf(PageWriter::isClosed);
    if (sending.size() == PAGES_MAX) {
      sending.removeFirst().close();
    }
    CollectedMetrics collected = new CollectedMetrics(System.currentTimeMillis(), partitionsOf);
    metrics.read(collected);
    process.read(collected);
    sending.add(new PageWriter(collected));
    return HttpReply.pieces(PageWriter.CONTENT_TYPE, sending.getLast());
  }
}
