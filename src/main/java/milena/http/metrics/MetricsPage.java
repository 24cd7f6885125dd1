package milena.http.metrics;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.http.HttpHandler;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.http.login.Rejection;
import milena.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves Prometheus scrapes. Per-partition series are included only on request: {@code
 * partitions=true} selects all, and {@code topic=a,b} the partitions of some topics. {@code
 * totals=true} leaves out all series that name a topic, group, user or client, and is open to all.
 */
public final class MetricsPage implements HttpHandler {
  /** Limits concurrent scrapes. The oldest is dropped, so slow clients can't block others. */
  private static final int PAGES_MAX = 4;

  /** Clients that wait for their page to be collected. Further ones are rejected. */
  private static final int WAITING_MAX = 16;

  private final Metrics metrics;
  private final Optional<Function<HttpRequest, CompletionStage<?>>> admit;
  private final Metrics.Source process = new ProcessGauges();

  /** The oldest first. Only {@link #thread} uses it. */
  private final Deque<PageWriter> sending = new ArrayDeque<>();

  /** Collects one scrape at a time, and exits when idle. */
  private final Executor thread =
      Threads.pool(1, WAITING_MAX, ThreadFactories.numbered("milena-metrics"));

  /**
   * @param admit fails with a {@link Rejection} unless the request may see names; empty on a node
   *     that has only totals
   */
  public MetricsPage(Metrics metrics, Optional<Function<HttpRequest, CompletionStage<?>>> admit) {
    this.admit = admit;
    this.metrics = metrics;
  }

  @Override
  public CompletionStage<HttpReply> respond(HttpRequest request) {
    if (!request.method().equals("GET")) {
      return CompletableFuture.completedFuture(HttpReply.text(405, "Metrics can only be read."));
    }
    // Without the parameter, a scrape fails instead of losing series, so that alerts don't go
    // quiet.
    boolean onlyTotals = admit.isEmpty() || request.flag("totals");
    CompletionStage<?> admitted =
        onlyTotals ? CompletableFuture.completedFuture(null) : admit.get().apply(request);
    return admitted
        .thenCompose(
            any ->
                CompletableFuture.supplyAsync(
                    () -> page(partitionsOf(request), onlyTotals), thread))
        .exceptionally(MetricsPage::failed);
  }

  private static HttpReply failed(Throwable failure) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    if (cause instanceof Rejection rejection) {
      HttpReply response =
          HttpReply.text(
              rejection.status(),
              rejection.getMessage() + " Only /metrics?totals=true is open to all.");
      return rejection.status() == 401
          ? response.with("WWW-Authenticate", Rejection.CHALLENGE)
          : response;
    } else if (cause instanceof RejectedExecutionException) {
      return HttpReply.text(503, "Too many requests are waiting for the metrics. Retry shortly.");
    }
    throw new CompletionException(cause);
  }

  private static Predicate<String> partitionsOf(HttpRequest request) {
    Set<String> topics = new HashSet<>();
    for (String names : request.query().getOrDefault("topic", List.of())) {
      topics.addAll(Arrays.asList(names.split(",")));
    }
    return request.flag("partitions") ? topic -> true : topics::contains;
  }

  private HttpReply page(Predicate<String> partitionsOf, boolean onlyTotals) {
    sending.removeIf(PageWriter::isClosed);
    if (sending.size() == PAGES_MAX) {
      sending.removeFirst().close();
    }
    CollectedMetrics collected =
        new CollectedMetrics(System.currentTimeMillis(), partitionsOf, onlyTotals);
    metrics.read(collected);
    process.read(collected);
    sending.add(new PageWriter(collected));
    return HttpReply.pieces(PageWriter.CONTENT_TYPE, sending.getLast());
  }
}
